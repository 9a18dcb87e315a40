// Keeps an agent's request alive while the monitor is busy or restarting.
import { setTimeout as sleep } from 'node:timers/promises';

import { parseBoundedJson } from '@aepkit/utils';

import { exitWithParent } from './exit-with-parent.js';
import { type HookRequest, postHook, StatusError } from './hook-post.js';
import { findHookTarget, type HookCall, type HookTarget } from './hook-target.js';
import { STOPPING } from './protocol/response.js';

const RETRY_DELAY_MS = 250;

/**
 * Sends a request and returns the body of the final response. If the connection breaks while the
 * request is held, it's resent, and the monitor recognizes it by its idempotency key. Rejects
 * like {@link postHook}.
 */
export async function waitForDecision(call: HookCall, request: HookRequest): Promise<string> {
  const deadline = Date.now() + call.approvalWaitMs;
  let retryDeadline = Math.min(deadline, Date.now() + call.retryWindowMs);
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
    const { idempotencyKey } = call;
    const approvalWaitMs = Math.max(1, deadline - Date.now());
    const timeoutMs = Math.max(target.timeoutMs, retryDeadline - Date.now());
    const heldRequest = { ...request, idempotencyKey, approvalWaitMs, onPending };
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
async function refreshTarget({ agent, target }: HookCall): Promise<HookTarget> {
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
