// What a restricted caller is told. It depends only on the caller and on what it sent, so it can't
// reveal whether a session exists.
import {
  isOutsidePrefixes,
  mayAccess,
  needsSession,
  type Principal,
} from '@aepkit/access/internal/principal';
import type { AepEvent } from '@aepkit/envelope';

import { HubError } from './errors.js';

export const NO_SENDERS =
  'the token is limited to its own sessions, which only a monitor or a collector on PostgreSQL can look up. Use a token that was created with --prefix instead';

/** Returns why a caller's restriction excludes an Event, if it does. */
export function findRestrictionError(
  caller: Principal,
  event: Pick<AepEvent, 'agent' | 'session'>,
  index = 0,
): HubError | undefined {
  if (mayAccess(caller, event)) return undefined;
  // A sender drops an invalid Event and goes on. After `unauthorized`, it may wait for more rights,
  // and one heartbeat would hold up every session.
  if (event.session === undefined && needsSession(caller)) {
    const detail =
      'the token is restricted to some sessions, so it cannot send an Event without one. Leave such Events out';
    return new HubError('invalid-event', detail, { index });
  }
  const [prefix] = caller.only?.sessionPrefixes ?? [];
  const detail =
    prefix !== undefined && isOutsidePrefixes(caller, event.session)
      ? `the token is restricted to other sessions. Start the session's name with one of its prefixes, such as ${prefix}/`
      : 'the token is restricted to other agents or sessions. Use another token';
  return new HubError('unauthorized', detail, { index });
}
