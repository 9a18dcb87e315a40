/**
 * Whether a value is an error with this name and an HTTP status. For `instanceof` of our error classes: an app may have two copies of a
 * package, so it compares no classes.
 */
export function isStatusError(value: unknown, name: string): boolean {
  return value instanceof Error && value.name === name && 'status' in value && typeof value.status === 'number';
}

/** Information about a rejected request, for counters. Contains no token and no content. */
export interface RejectedRequest<Code extends string = string> {
  /** HTTP status of the response. */
  readonly status: number;
  /** The `error` member of the response. */
  readonly error: Code;
  /** A more exact code, if there is one. */
  readonly code?: string;
  /** The thrown error, if the status is 500 or higher. For the log of the app. */
  readonly cause?: unknown;
}

/** Thrown to answer a request with an error response. The client sees the message. */
export class RouteError<Code extends string = string> extends Error {
  override readonly name = 'RouteError';
  /** HTTP status of the response. */
  readonly status: number;
  /** The `error` member of the response. */
  readonly code: Code;
  readonly headers: Readonly<Record<string, string>>;
  /** Further members of the response. */
  readonly members: Readonly<Record<string, unknown>>;

  constructor(status: number, code: Code, message: string, headers: Readonly<Record<string, string>> = {}, members: Readonly<Record<string, unknown>> = {}) {
    super(message);
    this.status = status;
    this.code = code;
    this.headers = headers;
    this.members = members;
  }

  static override [Symbol.hasInstance](value: unknown): value is RouteError {
    return isStatusError(value, 'RouteError');
  }

  /** Returns the information for `onRejection`. `cause` is what was thrown. */
  describe(cause: unknown): RejectedRequest<Code> {
    const { status, code: error, members } = this;
    return { status, error, ...(typeof members.code === 'string' ? { code: members.code } : {}), ...(status >= 500 ? { cause } : {}) };
  }
}

/**
 * Returns the parameters of a URL that have one of these names. Throws RouteError 400 with the given code if one comes twice or is not
 * percent-encoded UTF-8: a guess could let in the wrong caller or send too much. `URLSearchParams` would accept both.
 */
export function queryParameters<Name extends string>(url: string, names: readonly Name[], code: string): ReadonlyMap<Name, string> {
  const values = new Map<Name, string>();
  for (const pair of /\?([^#]*)/.exec(url)?.[1]?.split('&') ?? []) {
    const [given = '', ...value] = pair.split('=');
    const decoded = decode(given);
    const name = names.find((each) => each === decoded);
    if (name === undefined) continue;
    if (values.has(name)) throw new RouteError(400, code, `The parameter ${name} is given more than once.`);
    const text = decode(value.join('='));
    if (text === undefined) throw new RouteError(400, code, `The parameter ${name} is not percent-encoded UTF-8.`);
    values.set(name, text);
  }
  return values;
}

function decode(text: string): string | undefined {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    return undefined;
  }
}
