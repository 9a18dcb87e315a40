import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';

import { bearer, defined, ignoreErrors, isObject, ownString } from '@aepkit/envelope/internal';
import { isLoopback } from '@aepkit/spool/place';

import { CliError } from './command.js';
import { causeOf, type Endpoint, notReached } from './endpoint.js';

/** Maximum size of an answer in bytes. The largest is a page of an export with an Event of the maximum size. */
const MAX_ANSWER_BYTES = 83_886_080;

const ADVICE: Readonly<Record<number, string>> = {
  400: '. Check your arguments and flags with --help',
  401: '. Set AEP_TOKEN to a token of this collector',
  403: '. If AEP_TOKEN is set, check its scopes, or unset it to use your own key',
};

/** Parameters of a URL. Undefined ones are left out. */
export type Query = Readonly<Record<string, string | number | undefined>>;

interface RequestOptions {
  /** Default: GET. */
  readonly method?: string;
  /** Body, sent as JSON. */
  readonly json?: object | undefined;
  /** Words for the error if the endpoint lacks this path, such as `has no search`. */
  readonly missing?: string;
  /** Time for the whole answer in milliseconds. Default: 30 s. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** A complete HTTP response. */
export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** No complete answer came from the endpoint. */
export class NotReachedError extends CliError {}

/** Returns a path with parameters. */
export function withQuery(path: string, query: Query): string {
  const parameters = Object.entries(defined(query)).map(([name, value]) => [name, String(value)] as [string, string]);
  return `${path}?${new URLSearchParams(parameters).toString()}`;
}

/** Sends a request. Throws CliError unless the status is 2xx. */
export async function request(endpoint: Endpoint, path: string, options: RequestOptions = {}): Promise<Answer> {
  const answer = await exchange(new URL(path, endpoint.url), bearer(endpoint.token), options).catch((error: unknown) => {
    throw new NotReachedError(notReached(endpoint.url, causeOf(error)));
  });
  if (answer.status < 300) return answer;
  if (answer.status === 404 && options.missing !== undefined) throw new CliError(`${endpoint.url} ${options.missing}: it is not a collector, or an older version. Check --url`);
  throw responseError(endpoint.url, answer.status, jsonOf(answer));
}

/** Like {@link request}, but returns the JSON object of the answer. */
export async function fetchJson<T extends object>(endpoint: Endpoint, path: string, options?: RequestOptions): Promise<T> {
  const body = jsonOf(await request(endpoint, path, options));
  if (!isObject(body)) throw new CliError(`${endpoint.url} is not a collector. Check --url`);
  return body as T;
}

/** Returns an error response as an error for people. */
export function responseError(sender: string, status: number, body: unknown): CliError {
  const detail = ['error', 'detail'].flatMap((name) => ownString(body, name) ?? []).join(': ');
  return new CliError(`${sender} answered ${status}: ${detail || 'check that this is a collector'}${ADVICE[status] ?? ''}`);
}

function jsonOf({ body }: Answer): unknown {
  return ignoreErrors((): unknown => JSON.parse(body.toString()));
}

/** Does not use `fetch`, which takes longer to load than Node itself. */
async function exchange(url: URL, headers: Record<string, string>, { method, json, timeoutMs = 30_000, signal }: RequestOptions): Promise<Answer> {
  const http = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  // The default agent may use a proxy, which must not get the key of the owner.
  const agent = isLoopback(url.hostname) ? new http.Agent() : undefined;
  const sent = http.request(url, { method, agent, signal, headers: { ...headers, ...(json && { 'content-type': 'application/json' }) } });
  const timer = setTimeout(() => sent.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)), timeoutMs);
  // After the headers, the loop below gets the errors.
  sent.on('error', () => undefined).on('close', () => clearTimeout(timer));
  const [response] = (await once(sent.end(JSON.stringify(json)), 'response')) as [IncomingMessage];
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_ANSWER_BYTES) throw new Error('the answer is too long');
    chunks.push(chunk);
  }
  return { status: response.statusCode ?? 500, headers: response.headers, body: Buffer.concat(chunks) };
}
