// Finds the endpoint of a command, which is a collector or a relay, and explains why it cannot be
// reached. A collector writes the owner token into its data folder at each start. It can read
// and send Events. For all other rights, a command proves that it can write in that folder.
import { proveOwner, readOwnerToken } from '@aepkit/access/owner-token';
import { findRunningAgent } from '@aepkit/agents/running-agent';
import { nodeFetch } from '@aepkit/api/node';
import type { ClientError } from '@aepkit/client/http';
import { isLoopback } from '@aepkit/spool/place';
import { ownerTokenFile } from '@aepkit/storage/data-folder';
import { ignoreErrors, ownString } from '@aepkit/utils';
import { errorCode, readPrivateFile } from '@aepkit/utils/files';

import { CliError, EXIT } from './command.js';
import { userSettings, variable } from './installation.js';
import { mayBeSandboxed, SANDBOX_ADVICE } from './sandbox.js';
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
export function resolveEndpoint(given: string | undefined): Endpoint {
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
 * `--token-file`, a created token in `AEP_TOKEN`, the owner token, any other `AEP_TOKEN`. The
 * owner token is only sent to the collector that wrote it.
 */
export async function findEndpoint({ url, tokenFile }: EndpointFlags): Promise<Endpoint> {
  const endpoint = resolveEndpoint(url);
  const { protocol, hostname } = new URL(endpoint.url);
  // Not an error: the network may be private, as between containers.
  const isExposed = protocol === 'http:' && !isLoopback(hostname);
  if (isExposed && (tokenFile ?? endpoint.token) !== undefined) {
    sayOnce(`aep: warning: the token is sent to ${hostname} without encryption. Use https`);
  }
  if (tokenFile !== undefined) {
    const token = await readToken(tokenFile);
    // The file may be that of the owner of a relay.
    return await withAllRights({ url: endpoint.url, token }, tokenFile);
  }

  // If the user names no address, take that of the running collector. A flag may have given it
  // another port than its settings.
  const isNamed = (url ?? variable('AEP_URL') ?? variable('AEP_PORT')) !== undefined;
  const file = ownerTokenFile(userSettings().data);
  const owner = await readOwnerToken(file, isNamed ? { url: endpoint.url } : {});
  if (owner === undefined) return endpoint;

  // With TLS, keep the host name that the user gave: the certificate may be for that name only.
  const keepsName = isNamed && owner.url.startsWith('https:');
  const ownUrl = keepsName ? endpoint.url : new URL(owner.url).href;
  // A script with a read-only token must not get the rights of the owner.
  if (isCreatedToken(endpoint.token)) return { url: ownUrl, token: endpoint.token };
  return await withAllRights({ url: ownUrl, token: owner.token }, file);
}

/**
 * Trades the token from the file of an owner for the one with all rights, unless an agent runs the
 * command. If that fails, as in a sandbox, the command can still read. The collector explains what
 * else it rejects.
 */
async function withAllRights({ url, token }: Endpoint, file: string): Promise<Endpoint> {
  if (findRunningAgent() !== undefined) return { url, token };
  const owner = await proveOwner(file, { url, fetch: nodeFetch });
  return { url, token: owner?.token ?? token };
}

async function readToken(path: string): Promise<string> {
  const text = await readPrivateFile(path).catch((error: unknown) => {
    throw new CliError(`cannot read the token: ${describeCause(error)}`, EXIT.usage, {
      cause: error,
    });
  });
  const token = text
    .split('\n')
    .map((line) => parseTokenLine(line.trim()))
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
 * Returns the token in a line. The line is a bare token, the JSON with an owner token, or an
 * entry with the scope `control` from a collector's token file.
 */
function parseTokenLine(line: string): string | undefined {
  if (line.startsWith('#')) return undefined;
  if (line.startsWith('{')) return ignoreErrors(() => ownString(JSON.parse(line), 'token'));
  // A line of a token file is NAME SCOPES TOKEN. If it has only the hash of the token, or names
  // a key or a user, it is of no use here.
  const [first, scopes, token = ''] = line.split(/[ \t]+/);
  if (scopes === undefined) return first;
  const mayControl = scopes === 'all' || scopes.split(',').includes('control');
  return mayControl && !token.includes(':') ? token : undefined;
}

const TLS_HINTS: readonly (readonly [cause: RegExp, hint: string])[] = [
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
  const advice = mayBeSandboxed()
    ? SANDBOX_ADVICE
    : 'Is the collector running? Start it with: aep collector';
  const reason = tlsHint(cause) ?? `${cause.replace(/\.+$/, '')}. ${advice}`;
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
  { code, status, message, cause }: ClientError,
): string {
  return code === 'network' && status === undefined
    ? notReached(url, describeCause(cause))
    : `${message} (${code})`;
}

/**
 * Returns why a request failed, for {@link notReached}. `fetch` puts the reason into the cause of
 * its error.
 */
export function describeCause(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause instanceof Error ? error.cause : error;
  const code = errorCode(cause) ?? '';
  // `tlsHint` recognises codes, so those are passed on instead of their message.
  return tlsHint(code) !== undefined || cause.message === '' ? code : cause.message;
}
