// An import stores the outlines of all sessions first, and their calls later.
import type { AddRoute } from '@aepkit/api/server';
import type { HistoryReader } from '@aepkit/history';
import { own } from '@aepkit/utils';

/**
 * Returns a function that adds routes which know about outlines. If a request is about one, its
 * response gets `callsPending` where the contract has that.
 *
 * @param onOpened gets the name of that session
 */
export function withOutlines(
  api: AddRoute,
  history: HistoryReader,
  onOpened?: (session: string) => void,
): AddRoute {
  return (contract, handler, options) => {
    const hasFlag = own(own(contract.response, 'properties'), 'callsPending') !== undefined;
    const flagged: typeof handler = async (input, caller, c) => {
      const { sessionId } = input as { readonly sessionId?: number };
      // The mark is read first. Otherwise it could be gone although the response lacks calls.
      const [outline] = await history.sessions({ sessionId, callsPending: true });
      if (outline !== undefined) onOpened?.(outline.session);
      const result = await handler(input, caller, c);
      return hasFlag && outline !== undefined ? { ...result, callsPending: true } : result;
    };
    api(contract, contract.path.includes('{sessionId}') ? flagged : handler, options);
  };
}

const UNKNOWN_WORK = {
  tests: null,
  testsPassed: null,
  testsFailed: null,
  changedFiles: null,
  linesAdded: null,
  linesRemoved: null,
  uncommittedFiles: null,
};
const UNKNOWN_CALLS = { ...UNKNOWN_WORK, calls: null, failedCalls: null };

/** Returns the members of a session or turn that must not read as zero while calls are pending. */
export function unknownCalls(isPending = false): Partial<typeof UNKNOWN_CALLS> {
  return isPending ? UNKNOWN_CALLS : {};
}

/** Like {@link unknownCalls}, for the end of a turn in a conversation. */
export function unknownWork(isPending: boolean): Partial<typeof UNKNOWN_WORK> {
  return isPending ? UNKNOWN_WORK : {};
}

/** Returns `pendingSessions` for a search or a report over some sessions. */
export function countPending(entries: readonly { readonly callsPending: boolean }[]): {
  readonly pendingSessions?: number;
} {
  const pendingSessions = entries.filter(({ callsPending }) => callsPending).length;
  return pendingSessions === 0 ? {} : { pendingSessions };
}
