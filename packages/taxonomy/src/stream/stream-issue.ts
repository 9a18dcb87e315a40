/**
 * Code of a {@link StreamIssue} (AEP-0001 §7.4, AEP-0002 §2.5 and §7, AEP-0004 §3).
 *
 * Errors:
 * - `id-collision`: two different Events have the same `(source, id)`.
 * - `position-taken`: another Event of the session has this position.
 * - `position-not-increasing`: `seq` is not higher than before in its epoch (only with the option
 *   `order: 'emission'`).
 * - `epoch-return`: `epoch` is lower than before in the session (only with the option
 *   `order: 'emission'`).
 * - `second-run-terminal`, `second-session-end`, `second-attention-terminal`: a run, a session or a
 *   request ends twice. If a request is resolved after its timeout, this is only a warning.
 * - `open-attention`: the session ended although one of its requests was open.
 * - `missing-subject`: an attention Event or an answering command does not name its request.
 * - `wrong-subject`: the `subject` of an attention Event is not a request.
 * - `missing-cause`: an ack does not name its command.
 * - `wrong-cause`: the `cause` of an ack is not a command.
 * - `second-ack`: a command has two different acks.
 * - `not-a-choice`: an answer is not one of the choices of its field.
 * - `wrong-answer`: an answer does not have the type of its field.
 * - `unknown-field`: the form has no field for an answer.
 * - `not-a-form`: there are answers to fields, but the request is not a form.
 * - `ungated-answer`: an answer contains free text, although its `capture` is below `redacted`.
 *
 * Warnings:
 * - `missing-run`: a `run.*` Event does not name its run.
 * - `second-tool-terminal`: a tool call ends twice.
 * - `unlinked-terminal`: the end of something does not name its start in `cause`.
 * - `unlinked-attention`: an `attention.routed`, `.answered`, `.resolved` or `.timeout` has no
 *   `cause`.
 * - `forgotten`: the validator reached a limit and forgot older Events or sessions, so it skipped
 *   some checks.
 */
export type StreamIssueCode =
  | 'id-collision'
  | 'position-taken'
  | 'position-not-increasing'
  | 'epoch-return'
  | 'second-run-terminal'
  | 'second-session-end'
  | 'second-attention-terminal'
  | 'open-attention'
  | 'missing-subject'
  | 'wrong-subject'
  | 'missing-cause'
  | 'wrong-cause'
  | 'second-ack'
  | 'not-a-choice'
  | 'wrong-answer'
  | 'unknown-field'
  | 'not-a-form'
  | 'ungated-answer'
  | 'missing-run'
  | 'second-tool-terminal'
  | 'unlinked-terminal'
  | 'unlinked-attention'
  | 'forgotten';

/** A problem found in a stream of Events. */
export interface StreamIssue {
  readonly code: StreamIssueCode;
  /** `error` if the specification requires the rule, `warning` if it recommends it. */
  readonly severity: 'error' | 'warning';
  /** A human-readable explanation. Names from the sender are quoted and shortened. */
  readonly message: string;
  /**
   * The offending Event's `source`. Empty if the issue isn't about one Event, as with `forgotten`.
   */
  readonly source: string;
  /** The offending Event's `id`. Empty if the issue isn't about one Event. */
  readonly eventId: string;
  /** The location in that Event, such as `$.subject` or `$.data.answer.values.f1`. */
  readonly path?: string;
}
