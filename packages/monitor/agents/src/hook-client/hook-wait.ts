// Keeps an agent's request alive while the monitor is busy or restarting.
import { setTimeout as sleep } from 'node:timers/promises';

import { parseBoundedJson } from '@aepkit/utils';

import { exitWithParent } from './exit-with-parent.js';
import { type HookRequest, postHook, StatusError } from './hook-post.js';
import { findHookTarget, type HookCall, type HookTarget } from './hook-target.js';
import { STOPPING } from './protocol/response.js';

const RETRY_DELAY_MS = 250;
/** How long a held call waits for the monitor to come back, if that keeps nobody else waiting. */
export const RESTART_WINDOW_MS = 300_000;

type WaitingCall = Pick<
  HookCall,
  'agent' | 'target' | 'approvalWaitMs' | 'retryWindowMs' | 'onPending'
>;

/**
 * Sends a request and returns the body of the final response. If the connection breaks while the
 * request is held, it's resent, and the monitor recognizes it by its idempotency key or ticket.
 * Rejects like {@link postHook}.
 *
 * @param firstTimeoutMs how long the monitor has to start holding it. Default: the retry window
 */
export async function waitForDecision(
  call: WaitingCall,
  request: HookRequest,
  firstTimeoutMs?: number,
): Promise<string> {
  const deadline = Date.now() + call.approvalWaitMs;
  let retryDeadline =
    Date.now() + (firstTimeoutMs ?? Math.min(call.approvalWaitMs, call.retryWindowMs));
  let parentCheck: NodeJS.Timeout | undefined;
  /** How many times the monitor has confirmed that it's holding the request. */
  let holdCount = 0;

  const onPending = (): void => {
    holdCount += 1;
    if (holdCount > 1) return;
    // If the user answers in the terminal, the agent may only kill our parent shell. It's safe to
    // exit then, because the monitor already has the call.
    if (call.onPending === undefined) parentCheck = exitWithParent();
    else call.onPending();
  };

  const post = async (): Promise<string> => {
    const target = holdCount === 0 ? call.target : await refreshTarget(call);
    const approvalWaitMs = call.approvalWaitMs === 0 ? 0 : Math.max(1, deadline - Date.now());
    const timeoutMs = Math.max(target.timeoutMs, retryDeadline - Date.now());
    const heldRequest = { ...request, approvalWaitMs, onPending };
    const { body: response } = await postHook(target, heldRequest, timeoutMs);
    if (isStopping(response)) throw new Error('the monitor has stopped');
    return response;
  };

  try {
    for (;;) {
      const previousHoldCount = holdCount;
      try {
        return await post();
      } catch (error) {
        if (holdCount > previousHoldCount) {
          retryDeadline = Math.min(deadline, Date.now() + call.retryWindowMs);
        }
        // A request that never reached a monitor is spooled, so the agent doesn't have to wait.
        if (holdCount === 0 || isFinal(error) || Date.now() >= retryDeadline) throw error;
      }
      await sleep(RETRY_DELAY_MS);
    }
  } finally {
    clearInterval(parentCheck);
  }
}

/**
 * A restarted monitor has a new secret. Rejects if `isOwn` has changed, because only the user's
 * own monitor may receive unreduced calls.
 */
async function refreshTarget({ agent, target }: WaitingCall): Promise<HookTarget> {
  const newTarget = await findHookTarget(agent, process.env);
  if (newTarget.isOwn !== target.isOwn) throw new Error('the monitor has stopped');
  return newTarget;
}

function isStopping(response: string): boolean {
  return response !== '' && (parseBoundedJson(response) as { held?: unknown }).held === STOPPING;
}

/** A 5xx is worth retrying: it's what we get while the monitor is starting or stopping. */
function isFinal(error: unknown): boolean {
  return error instanceof SyntaxError || (error instanceof StatusError && error.status < 500);
}
