// Lists sessions across pages, and picks one by the beginning of its name.
import { MAX_PAGE_ROWS } from '../page-size.js';
import type { Session } from '../routes/sessions.js';
import { ApiError, type Client, type Input } from './client.js';

const MAX_SUGGESTIONS = 5;

/** Conditions for sessions. `limit` is for all pages together. Default: no limit. */
export type SessionQuery = Omit<Input<'GET /api/sessions'>, 'before'>;

/**
 * Returns sessions from as many pages as it takes, the one with the latest Event first. `now` is
 * the time of the collector. Rejects with ApiError.
 */
export async function listSessions(
  client: Pick<Client, 'call'>,
  { limit = Infinity, ...query }: SessionQuery = {},
): Promise<{ readonly now: number; readonly sessions: Session[] }> {
  const sessions: Session[] = [];
  let before: string | undefined;
  for (;;) {
    const pageLimit = Math.min(MAX_PAGE_ROWS, limit - sessions.length);
    const page = await client.call('GET /api/sessions', { ...query, before, limit: pageLimit });
    if (!Array.isArray(page.sessions satisfies readonly Session[])) {
      throw new ApiError('invalid-response', 'the program at this address is not a collector');
    }

    sessions.push(...page.sessions);
    before = page.next;
    if (before === undefined || sessions.length >= limit) return { now: page.now, sessions };
  }
}

/**
 * Returns those of the sessions whose `session` is this string, or else the only one that starts
 * with it. If several sources report that session, there is one for each. Throws ApiError
 * `ambiguous-session`.
 */
export function matchSessions(sessions: readonly Session[], prefix: string): readonly Session[] {
  const found = sessions.filter(({ session }) => session.startsWith(prefix));
  const names = new Set(found.map(({ session }) => session));
  if (names.has(prefix)) return found.filter(({ session }) => session === prefix);
  if (names.size <= 1) return found;

  const suggestions = [...names].slice(0, MAX_SUGGESTIONS).join(', ');
  throw new ApiError(
    'ambiguous-session',
    `the ids of ${names.size} sessions start with ${prefix}. Use more characters: ${suggestions}`,
  );
}
