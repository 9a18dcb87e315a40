// Ends a session after a handoff, and posts a notice if that fails.
import type { SessionSummary } from '@aepkit/history';
import type { Host } from '@aepkit/plugin';
import { backgroundTimers, delay } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';
import type { Ender } from './ender.js';

const POLL_INTERVAL_MS = 500;
/** How long a successor has to start its first turn. It may show a dialog first. */
const TAKEOVER_TIMEOUT_MS = 600_000;

interface PredecessorDeps {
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
  { ender, notices, findSummary, closing }: PredecessorDeps,
  from: SessionName,
  to: SessionName,
): Promise<void> {
  const signal = AbortSignal.any([closing, AbortSignal.timeout(TAKEOVER_TIMEOUT_MS)]);
  while (((await findSummary(to))?.activity?.turns ?? 0) === 0) {
    if (!(await delay(backgroundTimers, POLL_INTERVAL_MS, signal))) return;
  }
  const summary = await findSummary(from);
  if (summary === undefined) return;
  const { sessionId } = summary;
  await ender.end(summary).catch(() =>
    notices.add({
      id: `not-ended-${sessionId}`,
      text: `aepkit couldn't end session ${sessionId}. If it continues, it could overwrite the work of the agent that took over.`,
      remedy: `Quit it in its terminal. To get there, run: aep resume ${sessionId}`,
    }),
  );
}
