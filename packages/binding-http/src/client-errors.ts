import { CodedError } from '@aepkit/utils';

/**
 * Code of an {@link HttpEmitError}. The emitter retries a request only for `network`, `unavailable`
 * and `overloaded`.
 *
 * - `invalid-event`: 400. `index` is the place of the invalid Event.
 * - `unauthorized`: 401. The token is missing or wrong.
 * - `forbidden`: 403. The token may not emit, or the request contains a command. See `reason`.
 * - `too-large`: 413 for a single Event. A larger batch is split first.
 * - `unsupported-media-type`: 415.
 * - `unsupported-version`: 426. `versions` lists the versions of the endpoint.
 * - `rejected`: another 4xx, for example 404 for a wrong URL.
 * - `unexpected-response`: neither 202 nor an error, for example a redirect or a page of a proxy.
 * - `overloaded`: 429, until no attempts or time were left.
 * - `unavailable`: 5xx, until no attempts or time were left.
 * - `network`: no response or 408, until no attempts or time were left.
 * - `aborted`: the signal of the caller was aborted.
 * - `queue-full`: too many Events are waiting. Nothing was sent.
 */
export type HttpEmitErrorCode = keyof typeof STATUSES;

/** The HTTP status that leads to each code, if there is exactly one. */
const STATUSES = {
  'invalid-event': 400,
  unauthorized: 401,
  forbidden: 403,
  'too-large': 413,
  'unsupported-media-type': 415,
  'unsupported-version': 426,
  rejected: undefined,
  'unexpected-response': undefined,
  overloaded: 429,
  unavailable: undefined,
  network: 408,
  aborted: undefined,
  'queue-full': undefined,
} as const;

/** Returns the code for a response with another status than 202. */
export function toEmitErrorCode(status: number): HttpEmitErrorCode {
  if (status >= 500 && status <= 599) return 'unavailable';
  const codes = Object.keys(STATUSES) as HttpEmitErrorCode[];
  const exact = codes.find((code) => STATUSES[code] === status);
  if (exact !== undefined) return exact;
  return status >= 400 && status <= 499 ? 'rejected' : 'unexpected-response';
}

/** Details of an {@link HttpEmitError}. */
export type HttpEmitErrorDetails = Partial<
  Omit<HttpEmitError, 'name' | 'code' | 'message' | 'stack'>
>;

/** Thrown by {@link HttpEmitter.send}. Never contains a token. */
export class HttpEmitError extends CodedError<HttpEmitErrorCode> {
  override readonly name = 'HttpEmitError';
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

  constructor(
    code: HttpEmitErrorCode,
    message: string,
    { cause, ...details }: HttpEmitErrorDetails = {},
  ) {
    super(code, message, { cause });
    Object.assign(this, details);
  }
}

/**
 * Code of a {@link DiscoverError}.
 *
 * - `network`: no response in time.
 * - `unauthorized`: 401 or 403. The token is missing or wrong.
 * - `unavailable`: 408, 425, 429 or 5xx. Try again later.
 * - `not-found`: any other status than 200. Check the URL.
 * - `invalid-document`: the response is not a valid discovery document.
 * - `aborted`: the signal of the caller was aborted.
 */
export type DiscoverErrorCode =
  'network' | 'unauthorized' | 'unavailable' | 'not-found' | 'invalid-document' | 'aborted';

/** Thrown by {@link discover}. Never contains a token. */
export class DiscoverError extends CodedError<DiscoverErrorCode> {
  override readonly name = 'DiscoverError';
  /** Status of the response, if there was one. */
  readonly status: number | undefined;

  constructor(
    code: DiscoverErrorCode,
    message: string,
    details: { readonly status?: number; readonly cause?: unknown } = {},
  ) {
    super(code, message, details);
    this.status = details.status;
  }
}
