// Whoever quits an agent has read its last answer, so the session no longer waits for them. A
// script's result, which ends in the same way, has yet to be read.
import type { HookRecord } from '@aepkit/adapters/kit';
import type { Agent } from '@aepkit/agents';
import { isRunning, readArguments } from '@aepkit/agents/process';
import type { History } from '@aepkit/history';
import { ownString } from '@aepkit/utils';

import { findOwnSummary, markSeen } from '../shared/summaries.js';

/** A script exits right after its turn. An agent that stays for this long is awaiting a prompt. */
const MIN_IDLE_MS = 5000;

/** Marks a session as seen if the hook call that ended it shows that a person quit the agent. */
export async function markSeenIfQuit(
  history: Pick<History, 'sessions' | 'mark'>,
  record: HookRecord,
  { hookSettings }: Agent,
  agentProcess: string | undefined,
): Promise<void> {
  // This comes first, because the process is about to exit.
  const isKnownQuit = readQuit(record, hookSettings, agentProcess);
  const summary = await findOwnSummary(history, record);
  const idleSince = summary?.activity?.recentTurns.at(-1)?.endedAt ?? Infinity;
  if (summary !== undefined && (isKnownQuit ?? record.time - idleSince >= MIN_IDLE_MS)) {
    await markSeen(history, summary, record.time);
  }
}

/** Returns undefined if neither the agent's reason nor its arguments tell. */
function readQuit(
  { events }: HookRecord,
  { quitTriggers, isScript }: Agent['hookSettings'],
  agentProcess = '',
): boolean | undefined {
  const trigger = ownString(events.find(({ type }) => type === 'session.ended')?.data, 'trigger');
  if (quitTriggers !== undefined && trigger !== undefined) return quitTriggers.includes(trigger);
  if (isScript === undefined || process.platform !== 'linux') return undefined;
  const args = readArguments(agentProcess);
  // A process that has exited has no arguments either.
  return isRunning(agentProcess) === true ? !isScript(args) : undefined;
}
