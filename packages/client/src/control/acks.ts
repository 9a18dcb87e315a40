// A command's target is the agent that receives it. It responds with an ack: `control.accepted` or
// `control.rejected`.
import type { AepEvent } from '@aepkit/envelope';

/** The `reason` in a `control.rejected` (AEP-0004 §3). `timeout` never goes on the wire. */
export type RejectReason = 'unsupported' | 'unauthorized' | 'busy' | 'refused' | 'invalid';

export const REJECT_REASONS: readonly RejectReason[] = Object.freeze([
  'unsupported',
  'unauthorized',
  'busy',
  'refused',
  'invalid',
]);

/**
 * What became of a command (AEP-0004 §3, §4.2).
 *
 * - `accepted`: the target will attempt it, and a later Event shows the result.
 * - `rejected`: the target declined. `reason` is missing if a capture ceiling removed it.
 * - `refused`: the endpoint didn't deliver it. `code` may be one that this version doesn't know.
 * - `timeout`: no ack arrived in time, though the command may still run.
 */
export type CommandOutcome =
  | { readonly type: 'accepted'; readonly ack: AepEvent }
  | {
      readonly type: 'rejected';
      readonly reason: RejectReason | undefined;
      readonly detail?: string;
      readonly ack: AepEvent;
    }
  | { readonly type: 'refused'; readonly code: string; readonly detail?: string }
  | { readonly type: 'timeout' };

/** For an agent that gives no `detail`, or whose `detail` is above the reader's ceiling. */
const REJECTIONS: Readonly<Record<RejectReason, string>> = {
  unsupported: "it can't do that in this session",
  unauthorized: "it doesn't take commands from you",
  busy: "it's busy. Try again later",
  refused: "it can't do that right now. Its turn may have ended",
  invalid: 'the command is invalid, or its request or turn is already over',
};

/**
 * Says why a command wasn't accepted, in the words of the endpoint or the agent if they gave any.
 * The result starts in lowercase, has no final period, and must be escaped like any untrusted text.
 *
 * @example
 * ```ts
 * const outcome = await sent.outcome;
 * if (outcome.type !== 'accepted') status.textContent = explainOutcome(outcome);
 * ```
 */
export function explainOutcome(outcome: Exclude<CommandOutcome, { type: 'accepted' }>): string {
  if (outcome.type === 'timeout') return "the agent hasn't responded, but may still act on this";
  const detail = outcome.detail?.replace(/\.$/, '') ?? '';
  if (outcome.type === 'refused') return `not sent: ${detail === '' ? outcome.code : detail}`;
  const fallback = outcome.reason === undefined ? 'no reason given' : REJECTIONS[outcome.reason];
  return `the agent rejected this: ${detail === '' ? fallback : detail}`;
}
