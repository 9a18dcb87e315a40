// Waits at an armed pause point: see `protocol/pause-point.ts`.
import { parseBoundedJson } from '@aepkit/utils';

import { postHook } from './hook-post.js';
import { findHookTarget } from './hook-target.js';
import { type PauseResponse, TICKET_TYPE } from './protocol/pause-point.js';
import { report } from './report.js';

/** How long the monitor has to acknowledge a ticket. */
const TICKET_TIMEOUT_MS = 10_000;

/**
 * Returns the monitor's verdict. It never rejects: if the monitor stops, fails or hangs, the
 * agent continues.
 *
 * @param findWaitMs returns how long the agent may be paused. With 0, it can only be stopped
 */
export async function waitAtPausePoint(
  ticket: string,
  findWaitMs: (agent: string) => Promise<number>,
): Promise<PauseResponse> {
  try {
    const [agent = ''] = ticket.split('/');
    const target = await findHookTarget(agent, process.env);
    // The agent obeys the output, so only the user's own monitor may choose it.
    if (!target.isOwn) return { verdict: 'go' };
    const approvalWaitMs = await findWaitMs(agent);
    const request = { type: TICKET_TYPE, body: Buffer.from(ticket), approvalWaitMs } as const;
    const { body } = await postHook(target, request, TICKET_TIMEOUT_MS);
    return parseBoundedJson(body) as unknown as PauseResponse;
  } catch (error) {
    report(error);
    return { verdict: 'go' };
  }
}
