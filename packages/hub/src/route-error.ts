import { AccessError, type AccessErrorCode } from '@aepkit/access';
import { FilterError } from '@aepkit/attr-match';
import { RouteError } from '@aepkit/binding';
import { defined } from '@aepkit/utils';

import { HubError } from './errors.js';

const WIRE_CODES: Partial<Record<AccessErrorCode, string>> = {
  'insufficient-scope': 'forbidden',
  'reserved-name': 'forbidden',
  'login-failed': 'unavailable',
};

/**
 * Translates a hub or access error into the response of AEP-0003 §3.2, with its own code in
 * `members.code`. Other errors pass through.
 */
export function toRouteError(error: unknown): unknown {
  if (error instanceof HubError) return fromHub(error);
  return error instanceof AccessError ? fromAccess(error) : error;
}

function fromHub(error: HubError): RouteError {
  const { status, code, detail, index, refusal, cause } = error;
  if (refusal !== undefined) return new RouteError(status, refusal.code, refusal.detail);
  // The hub sees only accepted tokens, so its `unauthorized` means a missing permission.
  const kind = code === 'unauthorized' ? 'forbidden' : code;
  const path = cause instanceof FilterError ? cause.path : undefined;
  const members = defined({ index, code, path });
  // The WebSocket reads `sessions` from the cause. As a member, that list would bloat responses.
  const options = code === 'session-taken' ? { members, cause: error } : { members };
  return new RouteError(status, kind, detail, options);
}

function fromAccess({ status, code, message, wwwAuthenticate, caller }: AccessError): RouteError {
  const options = { members: { code }, caller, knownCaller: caller };
  if (status === 401) {
    const headers = defined({ 'www-authenticate': wwwAuthenticate });
    return new RouteError(status, 'unauthorized', message, { ...options, headers });
  }
  return new RouteError(status, WIRE_CODES[code] ?? code, message, options);
}
