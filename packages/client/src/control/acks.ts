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
