import { sessionKey } from '@aepkit/envelope';

/**
 * Returns a `sessionKey` that remembers its last result. A session's Events often come in a row,
 * and a `Map` finds the same string several times faster than an equal one.
 */
export function memoizeSessionKey(): (source: string, session: string) => string {
  let last: { readonly source: string; readonly session: string; readonly key: string } | undefined;
  return (source, session) => {
    if (last?.session !== session || last.source !== source) {
      last = { source, session, key: sessionKey({ source, session }) };
    }
    return last.key;
  };
}
