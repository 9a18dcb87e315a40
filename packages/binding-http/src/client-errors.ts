import { defined } from '@aepkit/envelope/internal';

/**
 * Code of an {@link HttpEmitError}. Only `network`, `unavailable` and `overloaded` were tried several times.
 *
 * - `invalid-event`: 400. `index` is the place of the invalid Event.
 * - `unauthorized`: 401. The token is missing or wrong.
 * - `forbidden`: 403. The token may not emit, or the request contains a command. See `reason`.
 * - `too-large`: 413 for a single Event. A larger batch is split first.
 * - `unsupported-media-type`: 415.
 * - `unsupported-version`: 426. `versions` lists the versions of the endpoint.
 * - `refused`: another 4xx, for example 404 for a wrong URL.
 * - `unexpected-answer`: neither 202 nor an error, for example a redirect or a page of a proxy.
 * - `overloaded`: 429, until no attempts or time were left.
 * - `unavailable`: 5xx, until no attempts or time were left.
 * - `network`: no response, until no attempts or time were left.
 * - `aborted`: the signal of the caller was aborted.
 * - `queue-full`: too many Events are waiting. Nothing was sent.
 */
export type HttpEmitErrorCode =
  | 'invalid-event'
  | 'unauthorized'
  | 'forbidden'
  | 'too-large'
  | 'unsupported-media-type'
  | 'unsupported-version'
  | 'refused'
  | 'unexpected-answer'
  | 'overloaded'
  | 'unavailable'
  | 'network'
  | 'aborted'
  | 'queue-full';

/** Details of an {@link HttpEmitError}. */
export type HttpEmitErrorDetails = Partial<Omit<HttpEmitError, 'name' | 'code' | 'message' | 'stack'>>;

/** Thrown by {@link HttpEmitter.send}. Never contains a token. */
export class HttpEmitError extends Error {
  override readonly name = 'HttpEmitError';
  readonly code: HttpEmitErrorCode;
  /** Status of the last response, if there was one. */
  readonly status: number | undefined;
  /** The `error` member of the response. */
  readonly reason: string | undefined;
  /** The `detail` member of the response. It comes from the endpoint, so do not trust it. */
  readonly detail: string | undefined;
  /** Zero-based index of the invalid Event in the call of `send`, if the endpoint named it. */
  readonly index: number | undefined;
  /** Versions of the endpoint, for `unsupported-version`. */
  readonly versions: readonly string[] | undefined;
  /** Delay that the endpoint asked for, in milliseconds. */
  readonly retryAfterMs: number | undefined;
  /** Number of Events of the call that were accepted before the error, always the first ones. */
  readonly accepted: number = 0;
  /** Number of requests for the failed batch. */
  readonly attempts: number = 0;

  constructor(code: HttpEmitErrorCode, message: string, { cause, ...details }: HttpEmitErrorDetails = {}) {
    super(message, defined({ cause }));
    this.code = code;
    Object.assign(this, details);
  }
}

/**
 * Code of a {@link DiscoverError}.
 *
 * - `network`: no response in time.
 * - `unauthorized`: 401 or 403. The token is missing or wrong.
 * - `not-found`: another status than 200, so there is no discovery document.
 * - `invalid-document`: the response is not a valid discovery document.
 * - `aborted`: the signal of the caller was aborted.
 */
export type DiscoverErrorCode = 'network' | 'unauthorized' | 'not-found' | 'invalid-document' | 'aborted';

/** Thrown by {@link discover}. Never contains a token. */
export class DiscoverError extends Error {
  override readonly name = 'DiscoverError';
  readonly code: DiscoverErrorCode;
  /** Status of the response, if there was one. */
  readonly status: number | undefined;

  constructor(code: DiscoverErrorCode, message: string, details: { readonly status?: number; readonly cause?: unknown } = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.status = details.status;
  }
}
