// Finds the endpoint of a command, which is a collector or a relay, and explains why it cannot be reached.
import type { HttpEmitError } from '@aepkit/binding-http/client';
import { ownerTokenFile } from '@aepkit/collector/data-folder';
import { collectorSettings, type CollectorValues, configPath, loadSettings } from '@aepkit/config';
import { settingsFile } from '@aepkit/config/folders';
import { readOwnerToken } from '@aepkit/endpoint/owner-token';
import { defined, ignoreErrors, ownString } from '@aepkit/envelope/internal';
import { errorCode, readPrivateFile } from '@aepkit/spool/files';
import { isLoopback } from '@aepkit/spool/place';

import { CliError, EXIT } from './command.js';
import { sayOnce } from './terminal.js';

/** Sources of the settings of this user's collector, if it starts without flags. */
export const USER_SOURCES = { env: process.env, userConfig: settingsFile() };

/** Settings file of this user's collector. It may not exist. */
export const SETTINGS_FILE = configPath(USER_SOURCES) ?? settingsFile();

/** Returns the settings of this user's collector. Throws ConfigError. */
export function usersCollector(): CollectorValues {
  return loadSettings(collectorSettings, USER_SOURCES).values;
}

/** Address and token of a collector. */
export interface Endpoint {
  /** Base URL. It ends in a slash. */
  readonly url: string;
  readonly token: string | undefined;
}

/** Flags that select a collector and a token. */
export interface EndpointFlags {
  readonly url?: string | undefined;
  readonly tokenFile?: string;
}

/** Returns the endpoint of `--url` or `AEP_URL`, or else the user's own collector. The token comes from `AEP_TOKEN`. */
export function endpointOf(given: string | undefined): Endpoint {
  const { AEP_URL = '', AEP_TOKEN = '' } = process.env;
  const text = given ?? (AEP_URL || `http://127.0.0.1:${usersCollector().port}`);
  const url = URL.parse(text);
  if (url === null || !['http:', 'https:'].includes(url.protocol)) {
    const advice = /^[\w.-]+:\d{1,5}(\/|$)/.test(text) ? `Did you mean http://${text}?` : 'Use one such as http://127.0.0.1:8787';
    throw new CliError(`not an http or https URL: ${text}. ${advice}`, EXIT.usage);
  }
  if (url.username !== '' || url.password !== '') throw new CliError('put the token into AEP_TOKEN, not into the URL', EXIT.usage);
  return { url: url.origin + url.pathname.replace(/\/?$/, '/'), token: AEP_TOKEN || undefined };
}

/** Returns whether a token is from `aep token create`. Any other value of `AEP_TOKEN` may be a setting of the collector in the same environment. */
export const isCreatedToken = (token = ''): boolean => /^aep_[\da-f]{64}$/.test(token);

/**
 * Returns the address of the collector and the token to use there. The first of these counts: `--token-file`, a created token in `AEP_TOKEN`,
 * the key of the owner, any other `AEP_TOKEN`. The key of the owner is only sent to the address in its file.
 */
export async function findEndpoint({ url, tokenFile }: EndpointFlags): Promise<Endpoint> {
  const endpoint = endpointOf(url);
  const { protocol, hostname } = new URL(endpoint.url);
  // Not an error: the network may be private, as between containers.
  if (protocol === 'http:' && !isLoopback(hostname) && (tokenFile ?? endpoint.token) !== undefined) sayOnce(`aep: warning: the token is sent to ${hostname} without encryption. Use https`);
  if (tokenFile !== undefined) return { url: endpoint.url, token: await readToken(tokenFile) };
  // Unless an address is named, it is the collector that runs, also if a flag gave it another port.
  const isNamed = url !== undefined || Boolean(process.env.AEP_URL) || Boolean(process.env.AEP_PORT);
  const owner = await readOwnerToken(ownerTokenFile(usersCollector().data), isNamed ? { url: endpoint.url } : {});
  if (owner === undefined) return endpoint;
  // A script with a read-only token must not get the rights of the owner.
  const token = isCreatedToken(endpoint.token) ? endpoint.token : owner.token;
  // A certificate may be for the name that was given.
  return { url: isNamed && owner.url.startsWith('https:') ? endpoint.url : new URL(owner.url).href, token };
}

async function readToken(path: string): Promise<string> {
  const text = await readPrivateFile(path).catch((error: unknown) => {
    throw new CliError(`cannot read the token: ${causeOf(error)}`, EXIT.usage);
  });
  const token = text.split('\n').map((line) => tokenOf(line.trim())).find(Boolean);
  if (token === undefined) throw new CliError(`${path} has no token with the scope control. Put one from aep token create there`, EXIT.usage);
  return token;
}

/** Reads a single token, the key of an owner, or a line with the scope `control` from the token file of a collector. */
function tokenOf(line: string): string | undefined {
  if (line.startsWith('#')) return undefined;
  if (line.startsWith('{')) return ignoreErrors(() => ownString(JSON.parse(line), 'token'));
  const [first, scopes, token = ''] = line.split(/[ \t]+/);
  if (scopes === undefined) return first;
  return !token.startsWith('sha256:') && (scopes === 'all' || scopes.split(',').includes('control')) ? token : undefined;
}

/** Returns URL and token of a route, as the clients of the bindings take them. */
export function routeOf({ url, token }: Endpoint, path: string) {
  return defined({ url: new URL(path, url), token });
}

const TLS_HINTS: readonly (readonly [RegExp, string])[] = [
  [/wrong.version.number/i, 'it does not use TLS. Try http:// instead'],
  [/SELF_SIGNED_CERT|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/, 'this machine does not trust its certificate. To trust it, set NODE_EXTRA_CA_CERTS to a file with the certificate'],
  [/CERT_HAS_EXPIRED/, 'its certificate has expired. Renew it'],
  [/ERR_TLS_CERT_ALTNAME_INVALID/, 'its certificate is for another host. Use the name in the certificate'],
];

/** Returns the meaning of an error code of TLS. Undefined for other errors. */
export function ofTls(cause: string): string | undefined {
  return TLS_HINTS.find(([pattern]) => pattern.test(cause))?.[1];
}

/** Returns the message for a URL that does not answer. */
export function notReached(url: string, cause = 'no answer'): string {
  const reason = ofTls(cause) ?? `${cause.replace(/\.+$/, '')}. Is the collector running? Start it with: aep collector`;
  return `cannot reach ${url}: ${reason}`;
}

/** Returns the error for a stream or a WebSocket that has closed too early. */
export function closedError({ url }: Endpoint, { reason, detail }: { readonly reason: string; readonly detail?: string | undefined }): CliError {
  return new CliError(reason === 'no-answer' ? notReached(url, detail) : `the connection to ${url} broke: ${detail ?? reason}. Run the command again`);
}

/** Returns why Events could not be sent. */
export function sendErrorText({ url }: Endpoint, { code, status, message, cause }: HttpEmitError): string {
  return code === 'network' && status === undefined ? notReached(url, causeOf(cause)) : `${message} (${code})`;
}

/** Returns why a request failed, for {@link notReached}. `fetch` puts the reason into the cause of its error. */
export function causeOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause instanceof Error ? error.cause : error;
  const code = errorCode(cause) ?? '';
  return ofTls(code) !== undefined || cause.message === '' ? code : cause.message;
}
