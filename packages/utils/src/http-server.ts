// Helpers for HTTP servers: error responses and query parameters.
import { CodedError, isStatusError } from './errors.js';
import { parseRetryAfter } from './http-client.js';
import { ownString } from './json.js';
import { defined, ignoreErrors } from './values.js';

/** Describes a rejected request for metrics, without its token or content. */
export interface RejectedRequest<Code extends string = string> {
  /** The HTTP status code. */
  readonly status: number;
  /** The `error` member of the response. */
  readonly error: Code;
  /** The `code` member of the response, if it has one. It is more specific than `error`. */
  readonly code?: string;
  /** The Event's attribute that's to blame, such as `source`. */
  readonly attribute?: string;
  /** The message of the response, with any path cut off after the attribute. */
  readonly detail: string;
  /** The name of the caller's token or user or, if that's unknown, its address. */
  readonly caller?: string;
  /** @internal That name, for a caller that's known but wasn't admitted. A stranger has none. */
  readonly knownCaller?: string;
  /** The caller's program and address, such as `curl at 127.0.0.1`. */
  readonly origin?: string;
  /** The thrown error, if the status is 500 or higher. It's meant for the app's log. */
  readonly cause?: unknown;
}

interface RouteErrorOptions extends ErrorOptions {
  readonly headers?: RouteError['headers'] | undefined;
  readonly members?: RouteError['members'] | undefined;
  readonly caller?: string | undefined;
  readonly knownCaller?: string | undefined;
}

/** Throw this to send an error response. The client sees the message, with the code in `error`. */
export class RouteError<Code extends string = string> extends CodedError<Code> {
  override readonly name = 'RouteError';
  /** The HTTP status code. */
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Extra members for the response body. */
  readonly members: Readonly<Record<string, unknown>>;
  /** Who was refused, for the log. It's never sent. */
  caller: string | undefined;
  /** @internal Set if that's a name, rather than an address that a stranger can choose. */
  knownCaller: string | undefined;

  constructor(
    status: number,
    code: Code,
    message: string,
    { headers = {}, members = {}, caller, knownCaller, cause }: RouteErrorOptions = {},
  ) {
    super(code, message, { cause });
    this.status = status;
    this.headers = headers;
    this.members = members;
    this.caller = caller;
    this.knownCaller = knownCaller;
  }

  static override [Symbol.hasInstance](value: unknown): value is RouteError {
    return isStatusError(value, 'RouteError');
  }

  /** The `retry-after` header in milliseconds, for protocols that have no headers. */
  get retryAfterMs(): number | undefined {
    return parseRetryAfter(this.headers['retry-after'] ?? null);
  }

  /**
   * Returns the information that bindings pass to their `onRejected` callback. `cause` is what was
   * thrown.
   */
  describe(cause: unknown): RejectedRequest<Code> {
    const { status, code: error, members, knownCaller, caller = knownCaller } = this;
    // The rest of a path can name members of `data`, which are content.
    const path = ownString(members, 'path') ?? '';
    const attribute = /^\$\.([a-z\d]{1,20})(?!\w)/.exec(path)?.[1];
    // A long name may be a secret that was sent in the wrong place.
    const start = /^\$(?:\.\w{1,24}(?!\w)|\["[\w.-]{1,24}"\])?/.exec(path)?.[0] ?? '';
    return {
      status,
      error,
      detail: start === path ? this.message : this.message.replaceAll(path, `${start}…`),
      ...defined({ code: ownString(members, 'code'), attribute, caller, knownCaller }),
      ...(status >= 500 ? { cause } : {}),
    };
  }
}

/**
 * Parses the named query parameters more strictly than `URLSearchParams`. They carry tokens and
 * filters, where guessing could admit the wrong caller or deliver too much.
 *
 * @throws {@link RouteError} 400 with the given code if one is repeated, or isn't percent-encoded
 * UTF-8
 */
export function queryParameters<Name extends string>(
  url: string,
  names: readonly Name[],
  code: string,
): ReadonlyMap<Name, string> {
  const values = new Map<Name, string>();
  const query = /\?([^#]*)/.exec(url)?.[1];
  for (const pair of query?.split('&') ?? []) {
    const [rawName = '', ...valueParts] = pair.split('=');
    const decoded = decode(rawName);
    const name = names.find((candidate) => candidate === decoded);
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
