// Finds the endpoint of a command, which is a collector or a relay, and explains why it cannot be
// reached. A collector writes the owner token into its data folder at each start. It can read
// and send Events. For all other rights, a command proves that it can write in that folder.
import { readOwnerToken } from '@aepkit/access/owner-token';
import type { ClientError } from '@aepkit/client/http';
import { isLoopback } from '@aepkit/spool/target-name';
import { ownString } from '@aepkit/utils';
import { errorCode, readPrivateFile } from '@aepkit/utils/files';

import { CliError, EXIT } from './command.js';
import type { Context } from './context.js';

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

/** The user's own collector isn't running, and they have named no other. */
export class NoCollectorError extends CliError {}

/** Returns the endpoint at a URL that the user has named. The token comes from `AEP_TOKEN`. */
export function resolveEndpoint(context: Context, text: string): Endpoint {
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
  return {
    url: url.origin + url.pathname.replace(/\/?$/, '/'),
    token: context.variable('AEP_TOKEN'),
  };
}

/**
 * Returns whether a token is from `aep access create-token`. Any other `AEP_TOKEN` might merely
 * configure a collector, which reads the same variable.
 */
export const isCreatedToken = (token = ''): boolean => /^aep_[\da-f]{64}$/.test(token);

/**
 * Returns the address of the collector and the token to use there. The first of these counts:
 * `--token-file`, a created token in `AEP_TOKEN`, the owner token, any other `AEP_TOKEN`. The
 * owner token is only sent to the collector that wrote it.
 *
 * @throws {@link NoCollectorError}
 */
export async function findEndpoint(
  context: Context,
  { url, tokenFile }: EndpointFlags,
): Promise<Endpoint> {
  const named = url ?? context.variable('AEP_URL');
  const endpoint = resolveEndpoint(context, named ?? (await findUrl(context, tokenFile)));
  const { protocol, hostname } = new URL(endpoint.url);
  // Not an error: the network may be private, as between containers.
  const isExposed = protocol === 'http:' && !isLoopback(hostname);
  if (isExposed && (tokenFile ?? endpoint.token) !== undefined) {
    context.sayOnce(`aep: warning: the token is sent to ${hostname} without encryption. Use https`);
  }
  if (tokenFile !== undefined) {
    const token = await readToken(tokenFile, endpoint.url);
    // The file may be that of the owner of a relay.
    return await withAllRights(context, { url: endpoint.url, token }, tokenFile);
  }

  if (context.local === undefined) return endpoint;

  const file = context.local.ownerTokenFile();
  const owner = await context.local.findOwner(endpoint.url);
  if (owner === undefined) return endpoint;

  // With TLS, keep the host name that the user gave: the certificate may be for that name only.
  const keepsName = named !== undefined && owner.url.startsWith('https:');
  const ownUrl = keepsName ? endpoint.url : new URL(owner.url).href;
  // A script with a read-only token must not get the rights of the owner.
  if (isCreatedToken(endpoint.token)) return { url: ownUrl, token: endpoint.token };
  return await withAllRights(context, { url: ownUrl, token: owner.token }, file);
}

/**
 * Returns the address in a live owner token file. There is no fallback to the port in the settings:
 * while the collector is down, any user of this machine can listen there.
 */
async function findUrl({ local }: Context, tokenFile: string | undefined): Promise<string> {
  const ofFile = tokenFile === undefined ? undefined : await readOwnerToken(tokenFile);
  const owner = ofFile ?? (await local?.findOwner());
  if (owner !== undefined) return owner.url;
  if (local === undefined) throw new CliError('name an endpoint with --url or AEP_URL', EXIT.usage);
  throw new NoCollectorError(`cannot reach your collector. ${local.unreachableAdvice()}`);
}

/**
 * Trades the token from the file of an owner for the one with all rights, unless an agent runs the
 * command. If that fails, as in a sandbox, the command can still read. The collector explains what
 * else it rejects.
 */
async function withAllRights(
  { local }: Context,
  { url, token }: Endpoint,
  file: string,
): Promise<Endpoint> {
  return { url, token: (await local?.proveOwner(file, url)) ?? token };
}

/** Returns the flags with each prefix in `--session` expanded to a whole id. */
export async function withWholeIds<Flags extends EndpointFlags & { readonly session?: string[] }>(
  { local }: Context,
  flags: Flags,
): Promise<Flags> {
  if (flags.session === undefined || local === undefined) return flags;
  const session = await Promise.all(flags.session.map((id) => local.wholeId(id, flags)));
  return { ...flags, session };
}

/** Accepts only what aepkit has written, so that no other secret can be sent to a server. */
async function readToken(path: string, url: string): Promise<string> {
  // The token goes only to the address in the file, so a sandbox may as well hide the process.
  const owner = await readOwnerToken(path, { url, isRunning: true });
  if (owner !== undefined) return owner.token;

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
      `${path} has no token of aepkit with the scope control for ${url}. Put one from aep access create-token there, or use AEP_TOKEN for any other token`,
      EXIT.usage,
    );
  }
  return token;
}

/**
 * Returns the token in a line. The line is a created token, or an entry with the scope `control`
 * from a collector's token file.
 */
function parseTokenLine(line: string): string | undefined {
  if (line.startsWith('#')) return undefined;
  // A line of a token file is NAME SCOPES TOKEN. If it has only the hash of the token, or names
  // a key or a user, it is of no use here.
  const [first, scopes, token = ''] = line.split(/[ \t]+/);
  if (scopes === undefined) return isCreatedToken(first) ? first : undefined;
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
export function notReached(context: Context, url: string, cause = 'no answer'): string {
  const advice = context.local?.unreachableAdvice() ?? 'Is the endpoint running?';
  // The client's own advice ends with the system's code, but ours knows how to start the endpoint.
  const problem = /\(([A-Z_]+)\)$/.exec(cause)?.[1] ?? cause.replace(/\.+$/, '');
  const reason = tlsHint(cause) ?? `${problem}. ${advice}`;
  return `cannot reach ${url}: ${reason}`;
}

/** Returns the error for a stream or a WebSocket that has closed too early. */
export function closedError(
  context: Context,
  { url }: Endpoint,
  { reason, detail }: { readonly reason: string; readonly detail?: string | undefined },
): CliError {
  return new CliError(
    reason === 'no-response'
      ? notReached(context, url, detail)
      : `the connection to ${url} broke: ${detail ?? reason}. Run the command again`,
  );
}

/** Returns why Events could not be sent. */
export function sendErrorText(
  context: Context,
  { url }: Endpoint,
  { code, status, message, cause }: ClientError,
): string {
  return code === 'network' && status === undefined
    ? notReached(context, url, describeCause(cause))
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

/** End of the message for an error response, by status. */
const ADVICE: Readonly<Record<number, string>> = {
  400: '. Check your arguments and flags with --help',
  401: '. Set AEP_TOKEN to a token of this collector',
  403: '. If AEP_TOKEN is set, check its scopes, or unset it to use your own key',
};

/** Returns the message for an error response with a JSON body. */
export function describeResponse(url: string, status: number, body: unknown): string {
  const parts = ['error', 'detail'].flatMap((name) => ownString(body, name) ?? []);
  const detail = parts.length === 0 ? 'check that this is a collector' : parts.join(': ');
  // This error names its own remedy, which has nothing to do with AEP_TOKEN.
  const advice = ownString(body, 'error') === 'proof-needed' ? undefined : ADVICE[status];
  return `${url} answered ${status}: ${detail}${advice ?? ''}`;
}
