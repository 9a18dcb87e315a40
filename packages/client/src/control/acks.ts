// The target is the agent that receives a command, and the ack is its response: `control.accepted`
// or `control.rejected`.
import type { AepEvent } from '@aepkit/envelope';

/**
 * Reason in a `control.rejected` (AEP-0004 §3). Never `timeout`, which exists only inside the
 * sender.
 */
export type RejectReason = 'unsupported' | 'unauthorized' | 'busy' | 'refused' | 'invalid';

/** Every {@link RejectReason}. */
export const REJECT_REASONS: readonly RejectReason[] = Object.freeze([
  'unsupported',
  'unauthorized',
  'busy',
  'refused',
  'invalid',
]);

/**
 * Result of a command (AEP-0004 §3, §4.2).
 *
 * - `accepted`: the target will try. A later Event shows the result.
 * - `rejected`: the target will not. `reason` is missing if a capture ceiling removed it.
 * - `refused`: the endpoint did not pass the command on. `code` may be unknown to this version.
 * - `timeout`: there was no ack in time. The command may still be executed.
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
