import { type HookRequest, postHook, StatusError } from './hook-post.js';
import type { HookCall } from './hook-target.js';
import { waitForDecision } from './hook-wait.js';
import { report } from './report.js';

/** `rejected` is final, while a call that `failed` may succeed later or with another token. */
export type SendResult = 'accepted' | 'too-large' | 'rejected' | 'failed';

/** Sends a new call and, if it's a request that may be held, awaits the decision. Never rejects. */
export async function sendCall(call: HookCall, request: HookRequest): Promise<SendResult> {
  const { target, idempotencyKey, approvalWaitMs } = call;
  try {
    if (approvalWaitMs === 0) {
      const response = await postHook(target, { ...request, idempotencyKey }, target.timeoutMs);
      if (response.ticket !== undefined) call.onTicket(response.ticket);
      if (response.expectsJson) call.onExpectsJson();
    } else {
      const response = await waitForDecision(call, { ...request, idempotencyKey });
      if (response !== '') await call.printOutput(response);
    }
    return 'accepted';
  } catch (error) {
    report(error);
    return error instanceof StatusError ? classifyStatus(error) : 'failed';
  }
}

function classifyStatus({ status, isVerdict }: StatusError): SendResult {
  if (status === 413) return 'too-large';
  return isVerdict ? 'rejected' : 'failed';
}
