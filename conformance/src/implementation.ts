import type { Position, RedactionSettings, StreamFinding } from './case.js';

/** Result of a check. */
export type Verdict = 'accept' | 'reject';

/**
 * The implementation to test: one function per area. Cases of an area without a function are
 * skipped. Events are passed as JSON text, so that the implementation can be in any language.
 * Functions may be asynchronous.
 */
export interface Implementation {
  readonly name: string;
  /** Returns whether the bytes are an Event of AEP 0.1. */
  envelope?(bytes: Uint8Array): Answer<Verdict>;
  /** Returns whether the payload of a valid Event matches the schema of its type. */
  payload?(event: string): Answer<Verdict>;
  /** Returns whether an emitter may send this valid Event. Recommendations do not count. */
  emission?(event: string): Answer<Verdict>;
  /** Returns whether an emitting library accepts these extension attributes, a JSON object. */
  extensions?(attributes: string): Answer<Verdict>;
  /** Returns whether a filter matches a valid Event, or `reject` if the filter is invalid. */
  attrMatch?(filter: string, event: string): Answer<'match' | 'no-match' | 'reject'>;
  /**
   * Returns the JSON text that an endpoint without redaction delivers of a valid Event at a capture
   * level.
   */
  capture?(event: string, ceiling: 'none' | 'metadata' | 'redacted' | 'full'): Answer<string>;
  /** Returns free text as it is after the redaction pipeline. */
  redaction?(text: string, settings: RedactionSettings): Answer<string>;
  /** Returns the issues of a stream of valid Events, in emission order. */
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

/** A value or a promise of it. */
export type Answer<V> = V | Promise<V>;
