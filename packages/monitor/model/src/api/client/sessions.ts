import { own } from '@aepkit/utils';

import { MAX_PAGE_ROWS } from '../page-size.js';
import type { Session, SessionList } from '../routes/sessions.js';
import { ApiError, type Client, type Input } from './client.js';

/** Shorter names aren't matched against titles. */
const MIN_TITLE_LETTERS = 3;
/** Shorter numbers are always session numbers, never id prefixes. */
const MIN_PREFIX_DIGITS = 6;
/** How much of a generated id its short form needs. */
const MIN_ID_CHARS = 4;
const GENERATED_ID = /(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?<![a-z\d])[a-z\d]{20,})$/i;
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
 * What a name may be. `exact` is a number or a whole id, `id` adds the start of a generated id, and
 * `title` adds words from a title.
 */
export type NameMatch = 'exact' | 'id' | 'title';

/**
 * Resolves a name that the user typed. A number or full id takes precedence, then a full title, and
 * finally the start of a generated id or whole words from a title.
 *
 * @throws {@link ApiError} if a request fails.
 */
export async function findSessions(
  client: Pick<Client, 'call'>,
  name: string,
  match: NameMatch = 'title',
): Promise<SessionMatches> {
  if (name.trim() === '') return { sessions: [], by: 'id' };
  const list = async (query: SessionQuery): Promise<readonly Session[]> =>
    (await listSessions(client, { limit: MAX_CANDIDATES, ...query, pinnedFirst: false })).sessions;
  const number = /^#?[1-9]\d{0,14}$/.test(name) ? Number(name.replace('#', '')) : undefined;

  const byNumber = number === undefined ? [] : await list({ sessionId: [number] });
  // Any number of newer sessions can start with a whole id.
  const candidates = await list({ prefix: name, limit: Infinity });
  const exactMatches = mergeSessions(
    byNumber.filter(({ sessionId }) => sessionId === number),
    candidates.filter(({ session }) => session === name),
  );
  if (exactMatches.length > 0 || match === 'exact') return { sessions: exactMatches, by: 'id' };

  const byPrefix = candidates.filter(({ session }) => isShortFor(name, session));
  // A deleted session's number must not resolve to a different session.
  if (number !== undefined) {
    return { sessions: name.length >= MIN_PREFIX_DIGITS ? byPrefix : [], by: 'id' };
  }

  const byTitle = match === 'title' ? await findByTitle(list, name) : [];
  if (byTitle.length === 0) return { sessions: byPrefix, by: 'id' };
  return { sessions: mergeSessions(byPrefix, byTitle), by: 'title' };
}

/** Only a generated id has a short form. `chat-1` is a whole name, and never means `chat-12`. */
function isShortFor(name: string, session: string): boolean {
  if (!session.startsWith(name) || findGeneratedId(name) !== undefined) return false;
  const id = findGeneratedId(session);
  return id !== undefined && name.length >= session.length - id.length + MIN_ID_CHARS;
}

/** Returns the UUID, ULID or similar mix of letters and digits that a name ends in. */
function findGeneratedId(name: string): string | undefined {
  const id = GENERATED_ID.exec(name)?.[0] ?? '';
  return /\d[a-z-]/i.test(id) ? id : undefined;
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
