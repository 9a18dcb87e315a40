import type { HistoryReader, StoredRow } from '@aepkit/history';
import type { SessionRequest } from '@aepkit/model/api';

/** How many calls to look back. */
const RECENT_CALLS = 20;

type Call = StoredRow<'calls'>;

/**
 * Finds the last failure shortly before a request, which often explains why the agent is asking. It
 * ignores earlier turns, and calls that have since succeeded, which would be misleading.
 */
export async function findFailureBefore(
  history: HistoryReader,
  { sessionId, turn, askedAt }: StoredRow<'requests'>,
): Promise<SessionRequest['failedBefore']> {
  // Filter here, since a filtered query could scan a long session all the way back to its start.
  const calls = await history.rows('calls', {
    sessionId,
    until: askedAt + 1,
    order: 'descending',
    limit: RECENT_CALLS,
  });

  const successes: Call[] = [];
  const failures: Call[] = [];
  for (const call of calls.filter((each) => each.turn === turn)) {
    const hasPassedSince = successes.some((later) => isSameCall(later, call));
    if (call.outcome === 'completed') successes.push(call);
    if (call.outcome === 'failed' && !hasPassedSince) failures.push(call);
  }

  const [last] = failures;
  if (last === undefined) return null;
  const times = failures.filter((call) => call === last || isSameCall(call, last)).length;
  return { tool: last.tool, text: last.text, times };
}

/** Agents reword the description on each retry, so the same command can have different digests. */
function isSameCall(a: Call, b: Call): boolean {
  if (a.tool !== b.tool) return false;
  if (a.text !== null && a.text === b.text) return true;
  return a.inputDigest !== null && a.inputDigest === b.inputDigest;
}
