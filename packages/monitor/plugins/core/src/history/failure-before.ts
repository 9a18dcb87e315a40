import type { SessionRequest } from '@aepkit/api';
import type { HistoryReader, StoredRow } from '@aepkit/history';

/** Number of calls before a request that are checked. */
const RECENT_CALLS = 20;

type Call = StoredRow<'calls'>;

/**
 * Returns the last failure shortly before a request, which often explains why the agent asks.
 * Earlier turns do not count. Neither does a call that has passed since: it would argue for the
 * wrong answer.
 */
export async function findFailureBefore(
  history: HistoryReader,
  { sessionId, turn, askedAt }: StoredRow<'requests'>,
): Promise<SessionRequest['failedBefore']> {
  // Filter here, not in the query. In search of enough failed calls of this turn, the query could
  // read a long session back to its start.
  const calls = await history.rows('calls', {
    sessionId,
    until: askedAt + 1,
    order: 'descending',
    limit: RECENT_CALLS,
  });

  const passed: Call[] = [];
  const failed: Call[] = [];
  for (const call of calls.filter((each) => each.turn === turn)) {
    const hasPassedSince = passed.some((later) => isSameCall(later, call));
    if (call.outcome === 'completed') passed.push(call);
    if (call.outcome === 'failed' && !hasPassedSince) failed.push(call);
  }

  const [last] = failed;
  if (last === undefined) return null;
  const times = failed.filter((call) => call === last || isSameCall(call, last)).length;
  return { tool: last.tool, text: last.text, times };
}

/** Agents give each attempt of a command a new description, so the digests of two can differ. */
function isSameCall(a: Call, b: Call): boolean {
  if (a.tool !== b.tool) return false;
  if (a.text !== null && a.text === b.text) return true;
  return a.inputDigest !== null && a.inputDigest === b.inputDigest;
}
