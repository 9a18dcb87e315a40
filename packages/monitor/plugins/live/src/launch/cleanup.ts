// Ends sessions after a handoff or the removal of a device, and posts a notice if that fails.
import type { SessionSummary } from '@aepkit/history';
import type { Host } from '@aepkit/plugin';
import { backgroundTimers, delay } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';
import { closePrivateTerminal, listPrivateTerminals } from '../terminal/private-terminal.js';
import type { Ender } from './ender.js';

const POLL_INTERVAL_MS = 500;
/** How long a successor has to start its first turn. It may show a dialog first. */
const TAKEOVER_TIMEOUT_MS = 600_000;

interface CleanupDeps {
  readonly data: string;
  readonly ender: Ender;
  readonly notices: Host['notices'];
  readonly findSummary: (name: SessionName) => Promise<SessionSummary | undefined>;
  readonly closing: AbortSignal;
}

/**
 * An agent can wake up when its limit resets, and overwrite its successor's work. It's only ended
 * once the successor has started a turn, so that a failed handoff loses nothing.
 */
export async function endPredecessor(
  deps: CleanupDeps,
  from: SessionName,
  to: SessionName,
): Promise<void> {
  const signal = AbortSignal.any([deps.closing, AbortSignal.timeout(TAKEOVER_TIMEOUT_MS)]);
  while (((await deps.findSummary(to))?.activity?.turns ?? 0) === 0) {
    if (!(await delay(backgroundTimers, POLL_INTERVAL_MS, signal))) return;
  }
  const summary = await deps.findSummary(from);
  const risk = 'If it continues, it could overwrite the work of the agent that took over.';
  if (summary !== undefined) await endOrWarn(deps, summary, risk);
}

/** @param device the device's principal name */
export async function endStartedBy(deps: CleanupDeps, device: string): Promise<void> {
  const terminals = (await listPrivateTerminals(deps.data)).filter(
    (terminal) => terminal.startedBy === device,
  );
  const ends = terminals.map(async ({ socket, agent, session }) => {
    const summary = session === undefined ? undefined : await deps.findSummary({ agent, session });
    if (summary === undefined) await closePrivateTerminal(socket);
    else await endOrWarn(deps, summary, 'It was started from a device that you have removed.');
  });
  await Promise.all(ends);
}

async function endOrWarn({ ender, notices }: CleanupDeps, summary: SessionSummary, reason: string) {
  const { sessionId } = summary;
  await ender.end(summary).catch(() =>
    notices.add({
      id: `not-ended-${sessionId}`,
      text: `aepkit couldn't end session ${sessionId}. ${reason}`,
      remedy: `Quit it in its terminal. To get there, run: aep resume ${sessionId}`,
    }),
  );
}
