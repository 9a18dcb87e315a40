// A request of an agent outlasts a collector that is busy or restarts.
import { setTimeout as sleep } from 'node:timers/promises';

import { parseBoundedJson } from '@aepkit/utils';

import { exitWithParent } from './exit-with-parent.js';
import { type HookRequest, postHook, StatusError } from './hook-post.js';
import { findHookTarget, type HookCall, type HookTarget } from './hook-target.js';
import { STOPPING } from './protocol/approval.js';

/** Time between two attempts to reach the collector again, in milliseconds. */
const RETRY_MS = 250;

/**
 * Sends a request, and returns the body of the response that ends its wait. If the connection
 * breaks while the request waits, it sends the request again. The collector knows it by its
 * idempotency key. Rejects as {@link postHook} does.
 */
export async function waitForDecision(call: HookCall, request: HookRequest): Promise<string> {
  const deadline = Date.now() + call.approvalWaitMs;
  let giveUpAt = Math.min(deadline, Date.now() + call.patienceMs);
  let parentCheck: NodeJS.Timeout | undefined;
  /** How often the collector has said that the request waits. */
  let waits = 0;

  const onPending = (): void => {
    waits += 1;
    if (waits > 1) return;
    // If the user answers in the terminal, the agent may end only the parent shell of this process.
    // Exiting then loses nothing: the collector has the call.
    if (call.onPending === undefined) parentCheck = exitWithParent();
    else call.onPending();
  };

  const post = async (): Promise<string> => {
    const target = waits === 0 ? call.target : await findTargetAgain(call);
    const { idempotencyKey } = call;
    const approvalWaitMs = Math.max(1, deadline - Date.now());
    const timeoutMs = Math.max(target.timeoutMs, giveUpAt - Date.now());
    const waiting = { ...request, idempotencyKey, approvalWaitMs, onPending };
    const { body: response } = await postHook(target, waiting, timeoutMs);
    if (isStopping(response)) throw new Error('the collector has stopped');
    return response;
  };

  try {
    for (;;) {
      const waitsBefore = waits;
      try {
        return await post();
      } catch (error) {
        if (waits > waitsBefore) giveUpAt = Math.min(deadline, Date.now() + call.patienceMs);
        // Without a collector, a new request goes to the spool, and the agent must not wait.
        if (waits === 0 || isFinal(error) || Date.now() >= giveUpAt) throw error;
      }
      await sleep(RETRY_MS);
    }
  } finally {
    clearInterval(parentCheck);
  }
}

/**
 * A collector that has restarted has another secret. Rejects unless it is of the same kind as
 * before, because only the user's own collector may get a call with all its content.
 */
async function findTargetAgain({ agent, target }: HookCall): Promise<HookTarget> {
  const found = await findHookTarget(agent, process.env);
  if (found.isOwn !== target.isOwn) throw new Error('the collector has stopped');
  return found;
}

function isStopping(response: string): boolean {
  return response !== '' && (parseBoundedJson(response) as { held?: unknown }).held === STOPPING;
}

/** A collector that starts or stops, or the proxy before it, responds with a server error. */
function isFinal(error: unknown): boolean {
  return error instanceof SyntaxError || (error instanceof StatusError && error.status < 500);
}
