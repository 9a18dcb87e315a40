// Finds the endpoint of a command, which is a collector or a relay, sends requests to it, and
// explains why it cannot be reached. The key of the owner is a token that a collector writes into
// its data folder at each start. It has all rights.
import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';

import { readOwnerToken } from '@aepkit/access/owner-token';
import type { HttpEmitError } from '@aepkit/binding-http/client';
import { ownerTokenFile } from '@aepkit/collector/data-folder';
import { isLoopback } from '@aepkit/spool/place';
import { defined, ignoreErrors, isObject, ownString } from '@aepkit/utils';
import { errorCode, readPrivateFile } from '@aepkit/utils/files';
import { bearer } from '@aepkit/utils/http';

import { CliError, EXIT } from './command.js';
import { userSettings, variable } from './installation.js';
import { sayOnce } from './terminal.js';

/** Address and token of a collector. */
export interface Endpoint {
  /** Base URL. It ends in a slash. */
  readonly url: string;
  readonly token: string | undefined;
}

/** Flags that select a collector and a token. */
export interface EndpointFlags {
  readonly url?: string | undefined;
  /**
   * Only commands that control agents, or play one, have this flag. So its token needs the scope
   * `control`.
   */
  readonly tokenFile?: string;
}

/**
 * Returns the endpoint of `--url` or `AEP_URL`, or else the user's own collector. The token comes
 * from `AEP_TOKEN`.
 */
export function endpointOf(given: string | undefined): Endpoint {
  const text = given ?? variable('AEP_URL') ?? `http://127.0.0.1:${userSettings().port}`;
  const url = URL.parse(text);
  if (url === null || !['http:', 'https:'].includes(url.protocol)) {
    const advice = /^[\w.-]+:\d{1,5}(\/|$)/.test(text)
      ? `Did you mean http://${text}?`
      : 'Use one such as http://127.0.0.1:8787';
    throw new CliError(`not an http or https URL: ${text}. ${advice}`, EXIT.usage);
  }
  if (url.username !== '' || url.password !== '') {
    throw new CliError('put the token into AEP_TOKEN, not into the URL', EXIT.usage);
  }
  return { url: url.origin + url.pathname.replace(/\/?$/, '/'), token: variable('AEP_TOKEN') };
}

/**
 * Returns whether a token is from `aep token create`. Any other `AEP_TOKEN` might merely configure
 * a collector, which reads the same variable.
 */
export const isCreatedToken = (token = ''): boolean => /^aep_[\da-f]{64}$/.test(token);

/**
 * Returns the address of the collector and the token to use there. The first of these counts:
 * `--token-file`, a created token in `AEP_TOKEN`, the key of the owner, any other `AEP_TOKEN`. The
 * key of the owner is only sent to the collector that wrote it.
 */
export async function findEndpoint({ url, tokenFile }: EndpointFlags): Promise<Endpoint> {
  const endpoint = endpointOf(url);
  const { protocol, hostname } = new URL(endpoint.url);
  // Not an error: the network may be private, as between containers.
  if (
    protocol === 'http:' &&
    !isLoopback(hostname) &&
    (tokenFile ?? endpoint.token) !== undefined
  ) {
    sayOnce(`aep: warning: the token is sent to ${hostname} without encryption. Use https`);
  }
  if (tokenFile !== undefined) return { url: endpoint.url, token: await readToken(tokenFile) };
  // If the user names no address, take that of the running collector. A flag may have given it
  // another port than its settings.
  const isNamed = (url ?? variable('AEP_URL') ?? variable('AEP_PORT')) !== undefined;
  const owner = await readOwnerToken(
    ownerTokenFile(userSettings().data),
    isNamed ? { url: endpoint.url } : {},
  );
  if (owner === undefined) return endpoint;
  // A script with a read-only token must not get the rights of the owner.
  const token = isCreatedToken(endpoint.token) ? endpoint.token : owner.token;
  // With TLS, keep the host name that the user gave: the certificate may be for that name only.
  return {
    url: isNamed && owner.url.startsWith('https:') ? endpoint.url : new URL(owner.url).href,
    token,
  };
}

async function readToken(path: string): Promise<string> {
  const text = await readPrivateFile(path).catch((error: unknown) => {
    throw new CliError(`cannot read the token: ${causeOf(error)}`, EXIT.usage);
  });
  const token = text
    .split('\n')
    .map((line) => tokenOf(line.trim()))
    .find(Boolean);
  if (token === undefined) {
    throw new CliError(
      `${path} has no token with the scope control. Put one from aep token create there`,
      EXIT.usage,
    );
  }
  return token;
}

/**
 * Returns the token in a line. The line is a bare token, the JSON with the key of an owner, or an
 * entry with the scope `control` from a collector's token file.
 */
function tokenOf(line: string): string | undefined {
  if (line.startsWith('#')) return undefined;
  if (line.startsWith('{')) return ignoreErrors(() => ownString(JSON.parse(line), 'token'));
  // A line of a token file is NAME SCOPES TOKEN. If it has only the hash of the token, it is of no
  // use here.
  const [first, scopes, token = ''] = line.split(/[ \t]+/);
  if (scopes === undefined) return first;
  return !token.startsWith('sha256:') && (scopes === 'all' || scopes.split(',').includes('control'))
    ? token
    : undefined;
}

/** Returns URL and token of a route, as the clients of the bindings take them. */
export function routeOf({ url, token }: Endpoint, path: string) {
  return defined({ url: new URL(path, url), token });
}

const TLS_HINTS: readonly (readonly [RegExp, string])[] = [
  [/wrong.version.number/i, 'it does not use TLS. Try http:// instead'],
  [
    /SELF_SIGNED_CERT|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/,
    'this machine does not trust its certificate. To trust it, set NODE_EXTRA_CA_CERTS to a file with the certificate',
  ],
  [/CERT_HAS_EXPIRED/, 'its certificate has expired. Renew it'],
  [
    /ERR_TLS_CERT_ALTNAME_INVALID/,
    'its certificate is for another host. Use the name in the certificate',
  ],
];

/** Returns the meaning of an error code of TLS. Undefined for other errors. */
export function tlsHint(cause: string): string | undefined {
  return TLS_HINTS.find(([pattern]) => pattern.test(cause))?.[1];
}

/** Returns the message for a URL that does not answer. */
export function notReached(url: string, cause = 'no answer'): string {
  const reason =
    tlsHint(cause) ??
    `${cause.replace(/\.+$/, '')}. Is the collector running? Start it with: aep collector`;
  return `cannot reach ${url}: ${reason}`;
}

/** Returns the error for a stream or a WebSocket that has closed too early. */
export function closedError(
  { url }: Endpoint,
  { reason, detail }: { readonly reason: string; readonly detail?: string | undefined },
): CliError {
  return new CliError(
    reason === 'no-response'
      ? notReached(url, detail)
      : `the connection to ${url} broke: ${detail ?? reason}. Run the command again`,
  );
}

/** Returns why Events could not be sent. */
export function sendErrorText(
  { url }: Endpoint,
  { code, status, message, cause }: HttpEmitError,
): string {
  return code === 'network' && status === undefined
    ? notReached(url, causeOf(cause))
    : `${message} (${code})`;
}

/**
 * Returns why a request failed, for {@link notReached}. `fetch` puts the reason into the cause of
 * its error.
 */
export function causeOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause instanceof Error ? error.cause : error;
  const code = errorCode(cause) ?? '';
  // `tlsHint` recognises codes, so those are passed on instead of their message.
  return tlsHint(code) !== undefined || cause.message === '' ? code : cause.message;
}

/**
 * Maximum size of an answer: 80 MiB. The largest answer is a page of an export, whose last Event
 * can have up to 64 MiB.
 */
const MAX_ANSWER_BYTES = 83_886_080;

/** End of the message for an error response, by status. */
const ADVICE: Readonly<Record<number, string>> = {
  400: '. Check your arguments and flags with --help',
  401: '. Set AEP_TOKEN to a token of this collector',
  403: '. If AEP_TOKEN is set, check its scopes, or unset it to use your own key',
};

/** Parameters of a URL. Undefined ones are left out, and a list repeats its parameter. */
export type Query = Readonly<Record<string, string | number | readonly string[] | undefined>>;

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
interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** No complete answer came from the endpoint. */
export class NotReachedError extends CliError {}

/** Returns a path with parameters. */
export function withQuery(path: string, query: Query): string {
  const parameters = Object.entries(defined(query)).flatMap(([name, value]) =>
    [value].flat().map((each): [string, string] => [name, String(each)]),
  );
  return `${path}?${new URLSearchParams(parameters).toString()}`;
}

/** Sends a request. Throws CliError unless the status is 2xx. */
export async function request(
  endpoint: Endpoint,
  path: string,
  options: RequestOptions = {},
): Promise<HttpResponse> {
  const answer = await exchange(new URL(path, endpoint.url), bearer(endpoint.token), options).catch(
    (error: unknown) => {
      throw new NotReachedError(notReached(endpoint.url, causeOf(error)));
    },
  );
  if (answer.status < 300) return answer;
  if (answer.status === 404 && options.missing !== undefined) {
    throw new CliError(
      `${endpoint.url} ${options.missing}: it is not a collector, or an older version. Check --url`,
    );
  }
  throw responseError(endpoint.url, answer.status, jsonOf(answer));
}

/** Like {@link request}, but returns the JSON object of the answer. */
export async function fetchJson<T extends object>(
  endpoint: Endpoint,
  path: string,
  options?: RequestOptions,
): Promise<T> {
  const body = jsonOf(await request(endpoint, path, options));
  if (!isObject(body)) throw new CliError(`${endpoint.url} is not a collector. Check --url`);
  return body as T;
}

/** Returns an error response as an error for people. */
export function responseError(sender: string, status: number, body: unknown): CliError {
  const detail = ['error', 'detail'].flatMap((name) => ownString(body, name) ?? []).join(': ');
  return new CliError(
    `${sender} answered ${status}: ${detail || 'check that this is a collector'}${ADVICE[status] ?? ''}`,
  );
}

function jsonOf({ body }: HttpResponse): unknown {
  return ignoreErrors((): unknown => JSON.parse(body.toString()));
}

/**
 * Sends a request and reads its response. Does not use `fetch`, which takes longer to load than
 * Node itself.
 */
async function exchange(
  url: URL,
  headers: Record<string, string>,
  { method, json, timeoutMs = 30_000, signal }: RequestOptions,
): Promise<HttpResponse> {
  const http = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  // The default agent may use a proxy, which must not get the key of the owner.
  const agent = isLoopback(url.hostname) ? new http.Agent() : undefined;
  const sent = http.request(url, {
    method,
    agent,
    signal,
    headers: { ...headers, ...(json && { 'content-type': 'application/json' }) },
  });
  const timer = setTimeout(
    () => sent.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)),
    timeoutMs,
  );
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
  return {
    status: response.statusCode ?? 500,
    headers: response.headers,
    body: Buffer.concat(chunks),
  };
}
