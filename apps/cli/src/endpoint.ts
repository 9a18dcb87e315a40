import { ownerTokenFile } from '@aepkit/collector/data-folder';
import { collectorSettings, type CollectorValues, loadSettings } from '@aepkit/config';
import { settingsFile } from '@aepkit/config/folders';
import { readOwnerToken } from '@aepkit/endpoint/owner-token';
import { readPrivateFile } from '@aepkit/spool/files';
import { isLoopback } from '@aepkit/spool/place';

import { CliError, EXIT } from './command.js';
import { say } from './terminal.js';

/** Returns the settings that a collector of this user has if it starts without flags. Throws ConfigError. */
export function usersCollector(env: NodeJS.ProcessEnv = process.env): CollectorValues {
  return loadSettings(collectorSettings, { env, userConfig: settingsFile() }).values;
}

/** Address and token of a collector. */
export interface Endpoint {
  /** Base URL; ends in a slash. */
  readonly url: string;
  readonly token: string | undefined;
}

/** Returns the endpoint of `--url` or `AEP_URL`, or else the user's own collector. The token comes from `AEP_TOKEN`. */
export function endpointOf(given: string | undefined, env: Readonly<Record<string, string | undefined>> = process.env): Endpoint {
  const text = given ?? (env.AEP_URL === undefined || env.AEP_URL === '' ? `http://127.0.0.1:${usersCollector(env).port}` : env.AEP_URL);
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol)) throw new CliError(`not an http or https URL: ${text}${meantUrl(text)}`, EXIT.usage);
  if (url.username !== '' || url.password !== '') throw new CliError('put the token into AEP_TOKEN, not into the URL', EXIT.usage);
  url.hash = '';
  url.search = '';
  if (!url.pathname.endsWith('/')) url.pathname += '/';
  const token = env.AEP_TOKEN;
  return { url: url.href, token: token === undefined || token === '' ? undefined : token };
}

/** `URL` reads `localhost:8787` as a scheme and a path. */
function meantUrl(text: string): string {
  return /^[\w.-]+:\d{1,5}(\/|$)/.test(text) ? `; did you mean http://${text}?` : '';
}

/** No answer came from the endpoint. */
export class NotReachedError extends CliError {}

/** Returns the message for a URL that does not answer. */
export function notReached(url: string, cause?: string): string {
  const tls = ofTls(cause);
  if (tls !== undefined) return `cannot reach ${url}: ${tls}`;
  return `cannot reach ${url}${cause === undefined ? '' : `: ${cause.replace(/\.+$/, '')}`}. Is the collector running? Start it with: aep collector`;
}

/** Returns the meaning of an error code of TLS. Undefined for other errors. */
export function ofTls(cause: string | undefined): string | undefined {
  return cause === undefined ? undefined : TLS_HINTS.find(([pattern]) => pattern.test(cause))?.[1];
}

const TLS_HINTS: readonly (readonly [RegExp, string])[] = [
  [/WRONG_VERSION_NUMBER/, 'it does not use TLS. Try http:// instead'],
  [/SELF_SIGNED_CERT|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/, 'this machine does not trust its certificate. To trust it, set NODE_EXTRA_CA_CERTS to a file with the certificate'],
  [/CERT_HAS_EXPIRED/, 'its certificate has expired'],
  [/ERR_TLS_CERT_ALTNAME_INVALID/, 'its certificate is for another host'],
];

/** Wait before a message says that the collector has not answered yet, in milliseconds. */
const SILENCE_MS = 1000;

/** Reports that the collector has not answered yet. Returns a function that cancels the message. */
export function sayWaiting(url: string): () => void {
  const timer = setTimeout(() => {
    say(`waiting for ${url}`);
  }, SILENCE_MS);
  return () => {
    clearTimeout(timer);
  };
}

/**
 * Fetches JSON from the endpoint. Throws CliError with the error response.
 *
 * @param missing words for the error if the endpoint lacks this path, such as `has no search`
 */
export async function fetchJson(endpoint: Endpoint, path: string, { missing, timeoutMs = 30_000, ...init }: RequestInit & { readonly missing?: string; readonly timeoutMs?: number } = {}): Promise<unknown> {
  let response: Response;
  try {
    response = await fetch(new URL(path, endpoint.url), {
      ...init,
      redirect: 'error',
      headers: {
        accept: 'application/json',
        ...(endpoint.token === undefined ? {} : { authorization: `Bearer ${endpoint.token}` }),
        ...(init.headers as Record<string, string> | undefined),
      },
      signal: AbortSignal.timeout(timeoutMs),
    });
  } catch (error) {
    throw new NotReachedError(notReached(endpoint.url, causeOf(error)));
  }
  if (response.ok) return await response.json().catch(() => undefined);
  if (response.status === 404 && missing !== undefined) throw new CliError(`${endpoint.url} ${missing}: it is not a collector, or an older version`);
  throw await responseError(endpoint, response);
}

/** Returns an error response as an error for people. */
export async function responseError({ url }: Endpoint, response: Response): Promise<CliError> {
  const body: unknown = await response.json().catch(() => undefined);
  return new CliError(`${url} answered ${response.status}: ${detailOf(body)}`);
}

function detailOf(body: unknown): string {
  if (typeof body !== 'object' || body === null) return 'no detail';
  const { error, detail } = body as { error?: unknown; detail?: unknown };
  return [error, detail].filter((part) => typeof part === 'string').join(': ');
}

/** Returns why a request failed, for {@link notReached}. `fetch` puts the reason into the cause of its error. */
export function causeOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause instanceof Error ? error.cause : error;
  const code = 'code' in cause && typeof cause.code === 'string' ? cause.code : undefined;
  return code !== undefined && ofTls(code) !== undefined ? code : cause.message;
}

/** Flags that select a collector and a token. */
export interface EndpointFlags {
  readonly url?: string;
  readonly tokenFile?: string;
}

/**
 * Returns the address of the collector and the token to use there. That is the one of `--token-file`, then the key of the owner for this user's own
 * collector, then `AEP_TOKEN`. The key of the owner is only sent to the address in its file.
 */
export async function findEndpoint({ url, tokenFile }: EndpointFlags, env: Readonly<Record<string, string | undefined>> = process.env): Promise<Endpoint> {
  const endpoint = endpointOf(url, env);
  const { protocol, hostname } = new URL(endpoint.url);
  // Not an error: the network may be private, as between containers.
  if (protocol === 'http:' && !isLoopback(hostname) && (tokenFile ?? endpoint.token) !== undefined) say(`aep: warning: the token is sent to ${hostname} without encryption. Use https`);
  if (tokenFile !== undefined) return { url: endpoint.url, token: await readToken(tokenFile) };
  // Unless an address is named, it is the collector that runs, also if a flag gave it another port.
  const isNamed = url !== undefined || Boolean(env.AEP_URL) || Boolean(env.AEP_PORT);
  const owner = await readOwnerToken(ownerTokenFile(usersCollector(env).data), isNamed ? { url: endpoint.url } : {});
  if (owner === undefined) return endpoint;
  // A certificate may be for the name that was given.
  return { url: isNamed && owner.url.startsWith('https:') ? endpoint.url : new URL(owner.url).href, token: owner.token };
}

async function readToken(path: string): Promise<string> {
  const content = await readPrivateFile(path).catch((error: unknown) => {
    throw new CliError(`cannot read the token: ${causeOf(error)}`, EXIT.usage);
  });
  const token = tokenOf(content);
  if (token === undefined) throw new CliError(`${path} has no token with the scope control`, EXIT.usage);
  return token;
}

/** Reads a single token, the key file of an owner, or the first line with the scope `control` in a token file of a collector. */
function tokenOf(text: string): string | undefined {
  for (const line of text.replace(/^\ufeff/, '').split(/\r?\n/)) {
    const content = line.trim();
    if (content === '' || content.startsWith('#')) continue;
    if (content.startsWith('{')) return ownerToken(content);
    const [first, scopes, token] = content.split(/[ \t]+/);
    if (scopes === undefined) return first;
    if (token !== undefined && !token.startsWith('sha256:') && (scopes === 'all' || scopes.split(',').includes('control'))) return token;
  }
  return undefined;
}

function ownerToken(text: string): string | undefined {
  try {
    const { token } = JSON.parse(text) as { token?: unknown };
    return typeof token === 'string' ? token : undefined;
  } catch {
    return undefined;
  }
}
