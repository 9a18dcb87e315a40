// An import stores the outlines of all sessions first, and their calls later.
import type { AddRoute } from '@aepkit/api/server';
import type { HistoryReader } from '@aepkit/history';

/** Returns a function that adds routes which report each outline that they are asked about. */
export function reportingOpened(
  api: AddRoute,
  history: HistoryReader,
  listeners: readonly ((session: string) => void)[],
): AddRoute {
  return (contract, handler, options) => {
    const reported: typeof handler = async (input, caller, c) => {
      const { sessionId } = input as { readonly sessionId?: number };
      for (const { session } of await history.sessions({ sessionId, callsPending: true })) {
        for (const listener of listeners) listener(session);
      }
      return await handler(input, caller, c);
    };
    api(contract, contract.path.includes('{sessionId}') ? reported : handler, options);
  };
}
