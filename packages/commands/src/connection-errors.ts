import type { ClientError } from '@aepkit/client/http';
import { isInstance, ownString, rootCause } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { describeBadPort, gatewayAdvice } from '@aepkit/utils/http';

import { CliError } from './command.js';
import type { Context } from './context.js';

const HINTS: readonly (readonly [cause: RegExp, hint: string])[] = [
  [/wrong.version.number/i, 'it does not use TLS. Try http:// instead'],
  [
    /SELF_SIGNED_CERT|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/,
    'this machine does not trust its certificate. To trust it, set NODE_EXTRA_CA_CERTS to a file with the certificate',
  ],
  [/CERT_HAS_EXPIRED/, 'its certificate has expired. Renew it'],
  [
    /ERR_TLS_CERT_ALTNAME_INVALID/,
    'its certificate is for another host. Pass --url with the name in the certificate, and set AEP_TOKEN',
  ],
  [
    /ERR_PROXY_TUNNEL|UND_ERR_ABORTED/,
    "the proxy didn't connect to it. Check HTTPS_PROXY and NO_PROXY",
  ],
];

/** A message that names a redirect has its own remedy, which our usual advice would contradict. */
const REDIRECT = /\bredirects?\b/;
/** So does `describeBadPort`. */
const BAD_PORT = 'fetch refuses this port';

/** Explains an error code from TLS or a proxy, or returns `undefined` for other errors. */
export function connectionHint(cause: string): string | undefined {
  return HINTS.find(([pattern]) => pattern.test(cause))?.[1];
}

/** Formats the error message for an unreachable URL. */
export function describeUnreachable(context: Context, url: string, cause = 'no answer'): string {
  const advice = context.local?.unreachableAdvice() ?? 'Is the endpoint running?';
  // Keep just the system error code from the client's message, since our advice is more specific.
  const problem = /\(([A-Z_]+)\)$/.exec(cause)?.[1] ?? cause.replace(/\.+$/, '');
  const reason =
    connectionHint(cause) ??
    (REDIRECT.test(problem) || problem.startsWith(BAD_PORT) ? problem : `${problem}. ${advice}`);
  return `cannot reach ${url}: ${reason}`;
}

/** Returns the error for a stream or a WebSocket that has closed too early. */
export function closedError(
  context: Context,
  { url }: { readonly url: string },
  { reason, detail }: { readonly reason: string; readonly detail?: string | undefined },
): CliError {
  return new CliError(
    reason === 'no-response'
      ? describeUnreachable(context, url, detail)
      : `the connection to ${url} was lost: ${detail ?? reason}. Run the command again`,
  );
}

/** Returns why Events could not be sent. */
export function describeSendError(
  context: Context,
  { url }: { readonly url: string },
  { code, status, message, cause }: ClientError,
): string {
  return code === 'network' && status === undefined
    ? describeUnreachable(context, url, describeCause(cause ?? message))
    : `${message} (${code})`;
}

/** Extracts the reason for a failed request, which `fetch` hides in `cause`. */
export function describeCause(error: unknown): string {
  if (!isInstance(error, Error)) return String(error);
  const cause = rootCause(error);
  const code = errorCode(cause) ?? '';
  // `connectionHint` matches on the code rather than the message.
  return connectionHint(code) !== undefined || cause.message === ''
    ? code
    : (describeBadPort(cause) ?? cause.message);
}

/** Appended to the error message, by HTTP status. */
const ADVICE: Readonly<Record<number, string>> = {
  400: 'Check your arguments and flags with --help',
  401: "Set AEP_TOKEN to a token for this collector, or unset it if that's your own",
  403: 'If AEP_TOKEN is set, check its scopes, or unset it to use the owner token',
};

/** Returns an error response's own explanation. Its status and code are for programs. */
export function describeResponse(url: string, status: number, body: unknown): string {
  const code = ownString(body, 'error');
  if (code === undefined) {
    return `${url} responded with ${status}. ${gatewayAdvice(status) ?? 'Check that this is a collector'}`;
  }
  const explanation = ownString(body, 'detail') ?? '';
  const detail = explanation === '' ? `${url} refused this (${code})` : explanation;
  // These errors name their own remedy, which has nothing to do with AEP_TOKEN.
  const hasRemedy =
    ['proof-needed', 'not-offered'].includes(code) ||
    REDIRECT.test(detail) ||
    detail.includes('local-read');
  const advice = hasRemedy ? undefined : ADVICE[status];
  return advice === undefined ? detail : `${detail}. ${advice}`;
}
