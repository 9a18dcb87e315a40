import type { Position, RedactionSettings, StreamFinding } from './case.js';

export type Verdict = 'accept' | 'reject';

/**
 * The implementation under test, with one sync or async function per area. Areas without a function
 * are skipped. Events are passed as JSON text, so it can be written in any language.
 */
export interface Implementation {
  readonly name: string;
  /** Returns whether the bytes are a valid AEP 0.1 Event. */
  envelope?(bytes: Uint8Array): Answer<Verdict>;
  /** Returns whether a valid Event's payload matches its type's schema. */
  payload?(event: string): Answer<Verdict>;
  /** Returns whether an emitter may send this valid Event. Recommendations do not count. */
  emission?(event: string): Answer<Verdict>;
  /** Returns whether an emitting library accepts these extension attributes, a JSON object. */
  extensions?(attributes: string): Answer<Verdict>;
  /** Returns whether a filter matches a valid Event, or `reject` if the filter is invalid. */
  attrMatch?(filter: string, event: string): Answer<'match' | 'no-match' | 'reject'>;
  /**
   * Returns the JSON that an endpoint without redaction delivers for a valid Event under this
   * ceiling.
   */
  capture?(event: string, ceiling: 'none' | 'metadata' | 'redacted' | 'full'): Answer<string>;
  /** Runs free text through the redaction pipeline. */
  redaction?(text: string, settings: RedactionSettings): Answer<string>;
  /** Returns the issues in a stream of valid Events, given in emission order. */
  stream?(events: readonly string[]): Answer<readonly StreamFinding[]>;
  /** Returns the digest of a JSON value, as in `*_digest` members. */
  digest?(value: string): Answer<string>;
  /** Returns which of two positions in a session comes first. */
  order?(a: Position, b: Position): Answer<'a' | 'b' | 'same'>;
  /** Returns the `id:` field of the SSE message for a valid Event. */
  sseId?(event: string): Answer<string | null>;
  /** Returns the position in a `Last-Event-ID`. */
  lastEventId?(text: string): Answer<(Position & { readonly session: string }) | null>;
}

export type Answer<V> = V | Promise<V>;
