import { CodedError } from '@aepkit/utils';

/**
 * - `not-a-command`: the type is neither a core command nor `x.{vendor}.control.{verb}` (AEP-0004
 *   §2).
 * - `invalid-command`: a required member is missing or invalid (AEP-0004 §5).
 * - `content-above-capture`: the command contains text, but its `capture` is below `redacted`, or
 *   is `redacted` without the `redact` option (AEP-0004 §5).
 * - `unknown-command`: `retry` found no command with this id. Old settled commands are evicted to
 *   make room for new ones.
 * - `too-many-commands`: too many commands are awaiting an ack.
 * - `closed`: the dispatcher was closed.
 */
export type ControlErrorCode =
  | 'not-a-command'
  | 'invalid-command'
  | 'content-above-capture'
  | 'unknown-command'
  | 'too-many-commands'
  | 'closed';

/** Thrown when this package is misused. Rejected commands are outcomes, not errors. */
export class ControlError extends CodedError<ControlErrorCode> {
  override readonly name = 'ControlError';
  /** A human-readable explanation. It names the member, and never includes Event content. */
  readonly detail: string;

  constructor(code: ControlErrorCode, detail: string, options?: ErrorOptions) {
    super(code, `${code}: ${detail}`, options);
    this.detail = detail;
  }
}
