// How a plugin tells the owner about input that didn't make it into the store.

/** Input that was ignored or rejected. No member may hold a secret or the content of an Event. */
export interface IgnoredInput {
  /** `senderOf(caller)`, or `unknown`. Must not be under the caller's control. */
  readonly sender: string;
  /** What else identifies the source, such as the name of a service, a folder or an address. */
  readonly origin?: string | undefined;
  /** What is counted, as a singular noun such as `span` or `line`. */
  readonly unit: string;
  /**
   * With 0, nothing is recorded.
   * @defaultValue 1
   */
  readonly count?: number;
  /** What happened and why, such as `skipped: not an Event`. */
  readonly reason: string;
  /** One example, such as `a.jsonl:12`. The latest is kept. */
  readonly example?: string | undefined;
  /** What's wrong and what to do about it. Leave it out if nothing was lost. */
  readonly remedy?: string | undefined;
}

/** All input with the same sender, origin, unit, reason and remedy. */
export interface IgnoredTotal extends IgnoredInput {
  readonly count: number;
  /** When it last happened, in epoch milliseconds. */
  readonly at: number;
}

/**
 * What an endpoint has ignored or rejected since it started, including whatever a binding passes to
 * `backend.reject`. It covers all senders, so show it only to those who may read every session.
 *
 * It keeps 20 totals in memory for each of 50 senders, and forgets a total after a day without
 * another occurrence. Strings are truncated to 300 characters.
 */
export interface Ignored {
  /** Counts input. It logs nothing, and is cheap enough to call for every bad line. */
  add(input: IgnoredInput): void;
  /** Returns the totals, most recent first. */
  list(): readonly IgnoredTotal[];
}
