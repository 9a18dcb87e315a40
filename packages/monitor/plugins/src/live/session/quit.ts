// Whoever quits an agent has read its last answer, so the session no longer waits for them. Scripts
// and servers end their sessions in the same way, but their results have yet to be read.
import type { HookRecord } from '@aepkit/adapters/kit';
import type { Agent } from '@aepkit/agents';
import type { History } from '@aepkit/history';
import { ownString } from '@aepkit/utils';

import { findOwnSummary, markSeen } from '../shared/summaries.js';

/** A script exits right after its turn. An agent that stays for this long is awaiting a prompt. */
const MIN_IDLE_MS = 5000;

/**
 * Marks a session as seen if the hook call that ended it shows that a person quit the agent.
 * @param args the agent's arguments, if it's running in a terminal
 */
export async function markSeenIfQuit(
  history: Pick<History, 'sessions' | 'mark'>,
  record: HookRecord,
  { hookSettings }: Agent,
  args: readonly string[] | undefined,
): Promise<void> {
  const presentAt = findLastPresence(record, hookSettings, args);
  if (presentAt === undefined) return;
  const summary = await findOwnSummary(history, record);
  if (summary !== undefined) await markSeen(history, summary, presentAt);
}

/** Returns until when a person was at the agent's terminal, or undefined if nothing shows that. */
function findLastPresence(
  { events, time }: HookRecord,
  { quitTriggers, isScript, endDelayMs }: Agent['hookSettings'],
  args: readonly string[] | undefined,
): number | undefined {
  const trigger = ownString(events.find(({ type }) => type === 'session.ended')?.data, 'trigger');
  if (quitTriggers !== undefined) return quitTriggers.includes(trigger ?? '') ? time : undefined;
  if (args === undefined) {
    return endDelayMs === undefined ? undefined : time - endDelayMs - MIN_IDLE_MS;
  }
  if (isScript === undefined) return time - MIN_IDLE_MS;
  return isScript(args) ? undefined : time;
}
