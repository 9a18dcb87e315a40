// The agents that aepkit started have no window, so they would outlive it unnoticed.
import { OWNER } from '@aepkit/access/internal/principal';
import { withTilde } from '@aepkit/agents/folders';
import { oneLine } from '@aepkit/commands';
import { closePrivateTerminal, type PrivateTerminal } from '@aepkit/monitor-plugins/live/launch';

import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';

export function describeStartedAgent({ agent, folder }: PrivateTerminal): string {
  return oneLine(`${agent} in ${withTilde(folder)}`);
}

/** Ends an agent, and returns a warning if part of it may still be running. */
export async function endStartedAgent(
  context: MonitorContext,
  terminal: PrivateTerminal,
): Promise<string[]> {
  const label = describeStartedAgent(terminal);
  try {
    await endSession(new HistoryClient(context, {}), terminal);
    context.say(`Ended ${label}.`);
    return [];
  } catch {
    return [`${label}: its terminal is closed, but a turn may continue in the background`];
  } finally {
    await closePrivateTerminal(terminal.socket);
  }
}

/** Only the monitor can stop a turn that runs in an agent's background service. */
async function endSession(history: HistoryClient, { agent, session }: PrivateTerminal) {
  if (session === undefined) return;
  const matches = await history.find(session);
  for (const { sessionId, ...each } of matches) {
    if (each.sender !== OWNER || each.agent !== agent || each.session !== session) continue;
    await history.call('POST /api/sessions/{sessionId}/end', { sessionId });
  }
}
