import { withQuery } from '../../lib/route.js';

/** Returns the filter for a session, unless its name has a `*`, which a filter can't express. */
export function sessionFilter(session: string): string | undefined {
  return session.includes('*') ? undefined : JSON.stringify({ session });
}

export function eventsHref(session: string): string {
  return withQuery('inspect', { filter: sessionFilter(session) });
}
