import { CodedError, isStatusError } from '@aepkit/utils';

/**
 * Why a request was rejected. Adding a code is a breaking change.
 *
 * - `missing-token`: the request needs a token (401).
 * - `invalid-token`: the `Authorization` header is not a single bearer token, or the token is
 *   unknown (401).
 * - `expired-token`: the token, or the entry for a key or user, has expired (401).
 * - `query-token-not-allowed`: this route does not accept a token in the URL (401).
 * - `insufficient-scope`: the caller lacks the required scope (403).
 * - `proof-needed`: the `owner-token` file or the local key can only emit and observe (403).
 * - `host-not-allowed`: the `Host` header is missing, invalid or unknown. Add the name that clients
 *   use to `publicUrls`, or to a server's `public-url` (421).
 * - `origin-not-allowed`: the request came from a page on another origin. To accept it, set
 *   `allowedOrigins`, or a server's `allowed-origin` (403).
 * - `proxied-without-token`: the request came from another machine, but the endpoint allows
 *   anonymous callers and so only serves this one (403).
 * - `not-logged-in`: a login returned no user, or one that has expired (401).
 * - `reserved-name`: a login returned a name such as `owner` (403).
 * - `login-failed`: a login threw, timed out, returned something invalid, or was overtaken by a
 *   logout. Safe to retry (503).
 */
export type AccessErrorCode = keyof typeof STATUS;

export type AccessStatus = (typeof STATUS)[AccessErrorCode];

const STATUS = {
  'missing-token': 401,
  'invalid-token': 401,
  'expired-token': 401,
  'query-token-not-allowed': 401,
  'insufficient-scope': 403,
  'proof-needed': 403,
  'host-not-allowed': 421,
  'origin-not-allowed': 403,
  'proxied-without-token': 403,
  'not-logged-in': 401,
  'reserved-name': 403,
  'login-failed': 503,
} as const;

/**
 * Thrown when a request is rejected (AEP-0003 §3.2, §8.1). It never contains a token or header
 * value, so it's safe to log and to send to the client. `instanceof` also recognizes errors from
 * another copy of this package.
 */
export class AccessError extends CodedError<AccessErrorCode> {
  override readonly name: string = 'AccessError';
  /** HTTP status to respond with. */
  readonly status: AccessStatus;
  /** Value of the `WWW-Authenticate` response header. Set if {@link AccessError.status} is 401. */
  readonly wwwAuthenticate?: string;
  /** The name of a caller that's known, but lacks a scope or has expired. */
  readonly caller: string | undefined;

  constructor(code: AccessErrorCode, message: string, caller?: string) {
    super(code, message);
    this.caller = caller;
    this.status = STATUS[code];
    if (this.status === 401) this.wwwAuthenticate = 'Bearer';
  }

  static override [Symbol.hasInstance](value: unknown): value is AccessError {
    return isStatusError(value, 'AccessError');
  }
}

/** The error for an action that the limited owner token doesn't allow. */
export function proofNeeded(): AccessError {
  return new AccessError(
    'proof-needed',
    'the token in the owner-token file can only read and send Events, like the local key, because agents can read both. Use the page, or run aep in a terminal of your own, outside of any sandbox. If the server has its own --data, set AEP_DATA',
  );
}

/**
 * Reasons to reject a configuration. Adding a code is a breaking change.
 *
 * - `invalid-option`: an option or a token's field is unknown, or an option has the wrong type.
 * - `invalid-host`: the bound address is not a host name or IP address.
 * - `token-required`: other machines can reach the address or its proxy, but there is no token.
 * - `tls-required`: other machines can reach the address, but neither `tls` nor
 *   `tlsTerminatedByProxy` is set.
 * - `invalid-url`: an entry of `publicUrls` is not an `https` URL, or an `http` one on this
 *   machine.
 * - `invalid-origin`: an entry of `allowedOrigins` is not a single origin.
 * - `invalid-name`: the name or person of a token is reserved, or does not have 1 to 64 characters
 *   of `A-Z a-z 0-9 . _ -`.
 * - `invalid-token`: a token is missing, too short, too long, or has characters that a header
 * cannot carry.
 * - `invalid-scope`: there is no scope, or one that is not `emit`, `observe`, `control` or
 *   `metrics`.
 * - `invalid-limit`: the agents, sessions, expiry or rate of a token are invalid.
 * - `duplicate-name`: two tokens have the same name, but not the same person.
 * - `duplicate-token`: the same token appears twice.
 * - `too-many-tokens`: there are more than `MAX_TOKENS`.
 * - `invalid-line`: a line of a token file is not `name scopes token`.
 */
export type AccessConfigErrorCode =
  | 'invalid-option'
  | 'invalid-host'
  | 'token-required'
  | 'tls-required'
  | 'invalid-url'
  | 'invalid-origin'
  | 'invalid-name'
  | 'invalid-token'
  | 'invalid-scope'
  | 'invalid-limit'
  | 'duplicate-name'
  | 'duplicate-token'
  | 'too-many-tokens'
  | 'invalid-line';

/**
 * Thrown for an invalid configuration. The message never contains a value that could be a token.
 */
export class AccessConfigError extends CodedError<AccessConfigErrorCode> {
  override readonly name: string = 'AccessConfigError';
  /** The 1-based line of the error in a token file. */
  readonly line?: number;

  constructor(code: AccessConfigErrorCode, message: string, line?: number) {
    super(code, message);
    if (line !== undefined) this.line = line;
  }
}
