import { EnvelopeError } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

/**
 * Returns a version of an error that's safe to send, as `{ error: code, detail: message,
 * ...members }`. An unexpected error becomes a 500 without details.
 */
export function toRejection(error: unknown): RouteError {
  if (error instanceof RouteError) return error;
  if (error instanceof EnvelopeError) {
    const { status, code, message, path } = error;
    const kind = status === 413 ? 'too-large' : 'invalid-event';
    return new RouteError(status, kind, message, { members: { path, code } });
  }
  return new RouteError(500, 'internal-error', 'internal error. See the endpoint log for details');
}

/** The statuses with which the access rules refuse a token, an origin or a host name. */
const ACCESS_STATUSES: readonly number[] = [401, 403, 421];

/**
 * Translates an error that prevents a stream or a WebSocket from opening. These have fewer codes
 * than a POST (AEP-0003 §6.5), so `code` may become less specific. `members` stay as they are.
 */
export function toStreamError(error: unknown): unknown {
  if (!(error instanceof RouteError)) return error;
  const { status, code, message, members, caller, knownCaller } = error;
  const recode = (newCode: string, headers = error.headers): RouteError =>
    new RouteError(status, newCode, message, { headers, members, caller, knownCaller });
  if (ACCESS_STATUSES.includes(status)) {
    // A refused upgrade writes header names as given, so use the usual spelling.
    const { 'www-authenticate': challenge, ...others } = error.headers;
    return recode('unauthorized', { ...others, ...defined({ 'WWW-Authenticate': challenge }) });
  }
  return code === 'overloaded' || code === 'closing' ? recode('unavailable') : error;
}
