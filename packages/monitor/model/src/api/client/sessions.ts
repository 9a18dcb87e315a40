import { own } from '@aepkit/utils';

import { MAX_PAGE_ROWS } from '../page-size.js';
import type { Session, SessionList } from '../routes/sessions.js';
import { ApiError, type Client, type Input } from './client.js';

/** Shorter names aren't matched against titles. */
const MIN_TITLE_LETTERS = 3;
/** Shorter numbers are always session numbers, never id prefixes. */
const MIN_PREFIX_DIGITS = 6;
/** More candidates than this would be no help in choosing. */
const MAX_CANDIDATES = 100;

/** A session filter. The optional `limit` applies across all pages. */
export type SessionQuery = Omit<Input<'GET /api/sessions'>, 'before'>;

/**
 * Fetches as many pages of sessions as needed, and merges them.
 *
 * @throws {@link ApiError} if a request fails.
 */
export async function listSessions(
  client: Pick<Client, 'call'>,
  { limit = Infinity, ...query }: SessionQuery = {},
): Promise<SessionList> {
  const sessions = new Map<number, Session>();
  let before: string | undefined;
  for (;;) {
    const pageLimit = Math.min(MAX_PAGE_ROWS, limit - sessions.size);
    const page = await client.call('GET /api/sessions', { ...query, before, limit: pageLimit });
    if (!Array.isArray(page.sessions satisfies readonly Session[])) {
      throw new ApiError('invalid-response', 'the program at this address is not a monitor');
    }

    // A session that changes meanwhile can move to a later page.
    for (const session of page.sessions) sessions.set(session.sessionId, session);
    before = page.next;
    if (before === undefined || sessions.size >= limit) {
      return { ...page, sessions: [...sessions.values()] };
    }
  }
}

/** The sessions that match a name, newest first. */
export interface SessionMatches {
  readonly sessions: readonly Session[];
  /** `id` for a match by number, id or id prefix; `title` if any session matched by its title. */
  readonly by: 'id' | 'title';
}

/**
 * Resolves a name that the user typed. A number or full id takes precedence, then a full title, and
 * finally an id prefix or whole words from a title.
 *
 * @throws {@link ApiError} if a request fails.
 */
export async function findSessions(
  client: Pick<Client, 'call'>,
  name: string,
): Promise<SessionMatches> {
  if (name.trim() === '') return { sessions: [], by: 'id' };
  const list = async (query: SessionQuery): Promise<readonly Session[]> =>
    (await listSessions(client, { ...query, pinnedFirst: false, limit: MAX_CANDIDATES })).sessions;
  const number = /^#?[1-9]\d{0,14}$/.test(name) ? Number(name.replace('#', '')) : undefined;

  const byNumber = number === undefined ? [] : await list({ sessionId: [number] });
  const byPrefix = (await list({ prefix: name })).filter(({ session }) => session.startsWith(name));
  const exactMatches = mergeSessions(
    byNumber.filter(({ sessionId }) => sessionId === number),
    byPrefix.filter(({ session }) => session === name),
  );
  if (exactMatches.length > 0) return { sessions: exactMatches, by: 'id' };
  // A deleted session's number must not resolve to a different session.
  if (number !== undefined) {
    return { sessions: name.length >= MIN_PREFIX_DIGITS ? byPrefix : [], by: 'id' };
  }

  const byTitle = await findByTitle(list, name);
  if (byTitle.length === 0) return { sessions: byPrefix, by: 'id' };
  return { sessions: mergeSessions(byPrefix, byTitle), by: 'title' };
}

async function findByTitle(
  list: (query: SessionQuery) => Promise<readonly Session[]>,
  name: string,
): Promise<readonly Session[]> {
  const words = toWords(name);
  const letters = words.join('');
  if (letters.length < MIN_TITLE_LETTERS && /^\p{ASCII}*$/u.test(letters)) return [];
  const candidates = await list({ title: name.replaceAll('"', ' ') }).catch(ignoreForbidden);
  const matches = candidates.filter((session) => {
    const title = toWords(session.name);
    // Chinese and Japanese have no spaces between words.
    return words.every((word) => title.includes(word) || /[^\p{ASCII}]/u.test(word));
  });
  const exactMatches = matches.filter((session) => toWords(session.name).join() === words.join());
  // If the list was cut, an older session may match as well.
  if (candidates.length === MAX_CANDIDATES && matches.length > 0) {
    return mergeSessions(matches, candidates);
  }
  return exactMatches.length > 0 ? exactMatches : matches;
}

function toWords(text: string): readonly string[] {
  const plain = text
    .normalize('NFKD')
    .replace(/[\u0300-\u036f]/g, '')
    .toLowerCase();
  return plain.match(/[a-z\d]+|[^\p{ASCII}\p{P}\s]+/gu) ?? [];
}

/** A caller that may not read titles can still name a session by its id. */
function ignoreForbidden(error: unknown): readonly Session[] {
  if (own(error, 'status') === 403 || own(own(error, 'cause'), 'status') === 403) return [];
  throw error;
}

function mergeSessions(...lists: readonly (readonly Session[])[]): readonly Session[] {
  const byId = new Map(lists.flat().map((session) => [session.sessionId, session]));
  return [...byId.values()].sort((a, b) => b.lastAt - a.lastAt);
}
