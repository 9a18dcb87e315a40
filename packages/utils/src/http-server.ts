// Helpers for HTTP servers: error responses and query parameters.
import { CodedError, isStatusError } from './errors.js';
import { ignoreErrors } from './values.js';

/** Describes a rejected request for metrics, without its token or content. */
export interface RejectedRequest<Code extends string = string> {
  /** HTTP status of the response. */
  readonly status: number;
  /** The `error` member of the response. */
  readonly error: Code;
  /** The `code` member of the response, if it has one. It is more specific than `error`. */
  readonly code?: string;
  /** The thrown error, if the status is 500 or higher. It's meant for the app's log. */
  readonly cause?: unknown;
}

/**
 * Thrown to reject a request with an error response. The client sees the message, and the code as
 * the member `error`.
 */
export class RouteError<Code extends string = string> extends CodedError<Code> {
  override readonly name = 'RouteError';
  /** HTTP status of the response. */
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Further members of the response. */
  readonly members: Readonly<Record<string, unknown>>;

  constructor(
    status: number,
    code: Code,
    message: string,
    headers: Readonly<Record<string, string>> = {},
    members: Readonly<Record<string, unknown>> = {},
  ) {
    super(code, message);
    this.status = status;
    this.headers = headers;
    this.members = members;
  }

  static override [Symbol.hasInstance](value: unknown): value is RouteError {
    return isStatusError(value, 'RouteError');
  }

  /**
   * Returns the information that bindings pass to their `onRejection` callback. `cause` is what was
   * thrown.
   */
  describe(cause: unknown): RejectedRequest<Code> {
    const { status, code: error, members } = this;
    return {
      status,
      error,
      ...(typeof members.code === 'string' ? { code: members.code } : {}),
      ...(status >= 500 ? { cause } : {}),
    };
  }
}

/**
 * Returns the parameters of a URL that have one of these names. Throws RouteError 400 with the
 * given code if one is repeated or is not percent-encoded UTF-8. `URLSearchParams` would accept
 * both, but these values are tokens and filters, where a wrong guess could let in the wrong caller
 * or send too much.
 */
export function queryParameters<Name extends string>(
  url: string,
  names: readonly Name[],
  code: string,
): ReadonlyMap<Name, string> {
  const values = new Map<Name, string>();
  const query = /\?([^#]*)/.exec(url)?.[1];
  for (const pair of query?.split('&') ?? []) {
    const [given = '', ...valueParts] = pair.split('=');
    const decoded = decode(given);
    const name = names.find((each) => each === decoded);
    if (name === undefined) continue;
    if (values.has(name)) {
      throw new RouteError(400, code, `the parameter ${name} must be given only once`);
    }
    const value = decode(valueParts.join('='));
    if (value === undefined) {
      throw new RouteError(400, code, `the parameter ${name} must be percent-encoded UTF-8`);
    }
    values.set(name, value);
  }
  return values;
}

function decode(encoded: string): string | undefined {
  return ignoreErrors(() => decodeURIComponent(encoded.replaceAll('+', ' ')));
}
