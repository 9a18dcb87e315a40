import { CodedError, isObject, ownString, parseJsonQuotingLongIds } from '@aepkit/utils';
import { bearer } from '@aepkit/utils/http';

import type { Contract, RequestInput, ResponseData } from '../contract.js';
import type { Routes } from '../routes/table.js';

/** The parameters and the `body` of a route. */
export type Input<Name extends keyof Table, Table = Routes> = Table[Name] extends Contract
  ? RequestInput<Table[Name]>
  : never;

/** The data that a route returns. */
export type Output<Name extends keyof Table, Table = Routes> = Table[Name] extends Contract
  ? ResponseData<Table[Name]>
  : never;

export interface RequestOptions {
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** The part of `RequestInit` that a client uses. */
export interface FetchInit extends RequestOptions {
  readonly method: string;
  readonly body?: string;
}

/** The part of `Response` that a client needs. */
export interface FetchResponse {
  readonly status: number;
  text(): Promise<string>;
}

/** The subset of `fetch` that a client needs. */
export type Fetch<R extends FetchResponse = FetchResponse> = (
  url: string,
  init: FetchInit,
) => Promise<R>;

export interface ClientOptions<R extends FetchResponse = Response> {
  /**
   * The monitor's base URL.
   *
   * @defaultValue the page's origin
   */
  readonly url?: string;
  readonly token?: string | undefined;
  /** @defaultValue the global `fetch` */
  readonly fetch?: Fetch<R>;
  /** Converts an ApiError before it's thrown. */
  readonly mapError?: (error: ApiError) => Error;
}

/** The input can be left out if the route needs none. */
type CallArguments<T> =
  Partial<T> extends T
    ? [input?: T, options?: RequestOptions]
    : [input: T, options?: RequestOptions];

/** A typed client for a route table. Both methods reject with {@link ApiError}. */
export interface Client<Table = Routes, R extends FetchResponse = FetchResponse> {
  /** Calls a JSON route and returns the parsed body. */
  readonly call: <Name extends keyof Table & string>(
    name: Name,
    ...rest: CallArguments<Input<Name, Table>>
  ) => Promise<Output<Name, Table>>;
  /** Returns a successful response with its body unread, for streams and exports. */
  readonly send: <Name extends keyof Table & string>(
    name: Name,
    ...rest: CallArguments<Input<Name, Table>>
  ) => Promise<R>;
}

/**
 * A failed request. `code` comes from the error response, or is one of:
 *
 * - `unreachable`: there was no response. See `cause` for the reason.
 * - `invalid-response`: something other than this API responded, such as a proxy.
 */
export class ApiError extends CodedError<string> {
  override readonly name = 'ApiError';
  /** The HTTP status, if there was an error response. */
  readonly status: number | undefined;
  /** The error response's body, which may carry more than a code and a message. */
  readonly body: unknown;

  constructor(
    code: string,
    message: string,
    options: ErrorOptions & { readonly status?: number; readonly body?: unknown } = {},
  ) {
    super(code, message, options);
    this.status = options.status;
    this.body = options.body;
  }
}

/** For `.catch()` on a route whose plugin may be disabled. Rethrows every error but a 404. */
export function ignoreNotFound(error: unknown): undefined {
  if (error instanceof ApiError && error.status === 404) return undefined;
  throw error;
}

/** Converts an error response's status and parsed body to an ApiError. */
export function toApiError(status: number, body: unknown): ApiError {
  const code = ownString(body, 'error') ?? 'invalid-response';
  const message = ownString(body, 'detail') ?? `the server responded with ${status}`;
  return new ApiError(code, message, { status, body });
}

/**
 * Creates a client for the routes of a monitor. For other routes, pass the type of their table.
 *
 * @example
 * ```ts
 * const api = createClient({ url: 'http://127.0.0.1:8787' });
 * const { sessions } = await api.call('GET /api/sessions', { limit: 5 });
 * ```
 */
export function createClient<Table = Routes, R extends FetchResponse = Response>(
  options: ClientOptions<R> = {},
): Client<Table, R> {
  const { url = '', token, mapError = (error: ApiError): Error => error } = options;
  const fetch = (options.fetch ?? globalThis.fetch) as Fetch<R>;

  async function send(name: string, input: object = {}, extra: RequestOptions = {}): Promise<R> {
    const { body, ...parameters } = input as Readonly<Record<string, unknown>>;
    const [method = '', template = ''] = name.split(' ');
    const headers = { ...extra.headers, ...bearer(token) };
    if (body !== undefined) headers['content-type'] = 'application/json';

    const address = url.replace(/\/$/, '') + fillPath(template, parameters);
    const init = { ...extra, method, headers, body: JSON.stringify(body) };
    const response = await fetch(address, init).catch((cause: unknown) => {
      // A `fetch` that signs in first can be refused at that step, which is no outage.
      if (cause instanceof ApiError) throw mapError(cause);
      throw mapError(new ApiError('unreachable', 'the server cannot be reached', { cause }));
    });
    if (response.status < 300) return response;
    throw mapError(toApiError(response.status, await readJson(response)));
  }

  async function call(name: string, input?: object, extra?: RequestOptions): Promise<object> {
    const data = await readJson(await send(name, input, extra));
    if (isObject(data)) return data;
    throw mapError(new ApiError('invalid-response', 'the response is not a JSON object'));
  }

  return { call, send } as unknown as Client<Table, R>;
}

function readJson(response: FetchResponse): Promise<unknown> {
  return response
    .text()
    .then(parseJsonQuotingLongIds)
    .catch(() => undefined);
}

/**
 * Fills in the path parameters, and puts the rest in the query string, repeating keys for lists.
 */
function fillPath(template: string, parameters: Readonly<Record<string, unknown>>): string {
  let path = template;
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (template.includes(`{${name}}`)) {
      path = path.replace(`{${name}}`, encodeURIComponent(String(value)));
    } else if (value !== undefined) {
      const items: readonly unknown[] = Array.isArray(value) ? value : [value];
      for (const item of items) query.append(name, String(item));
    }
  }
  return query.size === 0 ? path : `${path}?${query.toString()}`;
}
