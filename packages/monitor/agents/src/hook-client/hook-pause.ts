// Waits at an armed pause point: see `protocol/pause-point.ts`.
import { parseBoundedJson } from '@aepkit/utils';

import type * as SlowPath from './hook-record.js';
import { findHookTarget } from './hook-target.js';
import { RESTART_WINDOW_MS, waitForDecision } from './hook-wait.js';
import { type PauseResponse, TICKET_TYPE } from './protocol/pause-point.js';
import { report } from './report.js';

/** How long the monitor has to acknowledge a ticket. */
const TICKET_TIMEOUT_MS = 10_000;

/**
 * Returns the monitor's verdict, and never rejects. A held call waits for a restart, and is refused
 * if the monitor stays down. Any other call goes ahead without a monitor.
 */
export async function waitAtPausePoint(
  ticket: string,
  loadSlowPath: () => Promise<Pick<typeof SlowPath, 'findPauseMs' | 'findRefusal'>>,
): Promise<PauseResponse> {
  let fallback: PauseResponse = { verdict: 'go' };
  try {
    const [agent = '', hook = ''] = ticket.split('/');
    const target = await findHookTarget(agent, process.env);
    // The agent obeys the output, so only the user's own monitor may choose it.
    if (!target.isOwn) return fallback;
    const { findPauseMs, findRefusal } = await loadSlowPath();
    const refusal = await findRefusal(agent, hook);
    const wait = { approvalWaitMs: await findPauseMs(agent), retryWindowMs: RESTART_WINDOW_MS };
    const onPending = (): void => {
      fallback = refusal;
    };
    const request = { type: TICKET_TYPE, body: Buffer.from(ticket) } as const;
    const body = await waitForDecision(
      { agent, target, ...wait, onPending },
      request,
      TICKET_TIMEOUT_MS,
    );
    return parseBoundedJson(body) as unknown as PauseResponse;
  } catch (error) {
    report(error);
    return fallback;
  }
}
