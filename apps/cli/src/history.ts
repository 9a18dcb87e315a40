import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { resolve } from 'node:path';

import { historyFile } from '@aepkit/collector/data-folder';
import { withTilde } from '@aepkit/config/folders';
import type { Session, SessionList, UplinkState } from '@aepkit/console/schemas';
import { own } from '@aepkit/utils';

import { CliError, EXIT } from './command.js';
import {
  type EndpointFlags,
  fetchJson,
  findEndpoint,
  isCreatedToken,
  NotReachedError,
  type Query,
  responseError,
  withQuery,
} from './endpoint.js';
import { userSettings, variable } from './installation.js';
import { say } from './terminal.js';

/** Maximum number of rows that one request returns. */
export const MAX_PAGE = 500;
const MAX_SUGGESTIONS = 5;
/** `wholeId` completes only ids of at least this length. So `s1` does not mean `s10`. */
const MIN_PREFIX_LENGTH = 4;

/** Says that an answer comes from the data folder. */
export const NO_COLLECTOR =
  'No collector runs, so the latest work of your agents is missing. Start it with: aep collector';

/**
 * Asks the history: a collector, or the data folder if your own collector does not run. Its methods
 * throw CliError.
 */
export class HistoryClient {
  /** Whether the last answer came from the data folder, because no collector runs. */
  isOffline = false;
  /** Time of the collector at the last list of sessions, in milliseconds since 1970. */
  now: number = Date.now();
  readonly #flags: EndpointFlags & { readonly data?: string };

  constructor(flags: EndpointFlags & { readonly data?: string }) {
    this.#flags = flags;
  }

  /** Returns the answer of a route under `/api/`. */
  async get<Answer extends object>(route: string, query: Query = {}): Promise<Answer> {
    const path = withQuery(`api/${route}`, query);
    const { data } = this.#flags;
    return (
      data === undefined ? await this.#askCollector(path) : await askFolder(data, path)
    ) as Answer;
  }

  /** Returns sessions, the one with the latest Event first. */
  async sessions(query: Query, limit = Infinity): Promise<Session[]> {
    const found: Session[] = [];
    let before: string | undefined;
    do {
      const page = await this.get<SessionList>('sessions', {
        ...query,
        before,
        limit: Math.min(MAX_PAGE, limit - found.length),
      });
      if (!Array.isArray(own(page, 'sessions'))) {
        throw new CliError('the program at this address is not a collector. Check --url');
      }
      found.push(...page.sessions);
      before = page.next;
      this.now = page.now;
    } while (before !== undefined && found.length < limit);
    return found;
  }

  /**
   * Returns the session with an id, or the only one whose id starts with it. If several sources
   * report that session, there is one for each.
   */
  async find(id: string): Promise<readonly [Session, ...Session[]]> {
    const [first, ...others] = id === '' ? [] : meantBy(id, await this.sessions({ id }));
    if (first === undefined) {
      throw new CliError(
        `found no session whose id starts with ${id}. List them with: aep sessions`,
      );
    }
    return [first, ...others];
  }

  /**
   * Completes the beginning of a session id. Returns an unknown id unchanged, because the session
   * may start later, and a relay cannot list sessions.
   */
  async wholeId(id: string): Promise<string> {
    const found = id.length < MIN_PREFIX_LENGTH ? [] : await this.sessions({ id }).catch(() => []);
    return meantBy(id, found)[0]?.session ?? id;
  }

  /**
   * Returns the state of the uplink, which sends the history to the collector of a team. Null if
   * there is none, or if no collector answers.
   */
  uplink(query?: { readonly check: 'now' }): Promise<UplinkState | null> {
    return this.get<{ uplink: UplinkState | null }>('uplink', query).then(
      ({ uplink }) => uplink,
      () => null,
    );
  }

  /**
   * Calls `findEndpoint` for each request, because a restart of the collector changes the token of
   * the owner.
   */
  async #askCollector(path: string): Promise<unknown> {
    const endpoint = await findEndpoint(this.#flags);
    try {
      const answer = await fetchJson(endpoint, path, { missing: 'has no history' });
      this.isOffline = false;
      return answer;
    } catch (error) {
      const { data, store } = userSettings();
      // The data folder can only stand in for your own collector with SQLite, and a restricted
      // token must not read all of it.
      const isOwn =
        store === undefined &&
        !isCreatedToken(endpoint.token) &&
        (this.#flags.url ?? variable('AEP_URL')) === undefined;
      if (!(error instanceof NotReachedError && isOwn && existsSync(historyFile(data)))) {
        throw error;
      }
      if (!this.isOffline) say(NO_COLLECTOR);
      this.isOffline = true;
      return await askFolder(data, path);
    }
  }
}

/** Returns flags with the whole ids in `--session`. */
export async function withWholeIds<Flags extends EndpointFlags & { readonly session?: string[] }>(
  flags: Flags,
): Promise<Flags> {
  const history = new HistoryClient(flags);
  return flags.session === undefined
    ? flags
    : { ...flags, session: await Promise.all(flags.session.map((id) => history.wholeId(id))) };
}

async function askFolder(folder: string, path: string): Promise<unknown> {
  const { askData } = await import('@aepkit/collector/stored-events');
  const response = await askData(folder, `/${path}`);
  if (!response.ok) throw responseError('the history', response.status, await response.json());
  return await response.json();
}

/**
 * Returns the sessions with exactly this id, or else all that were found. Throws CliError if those
 * have different ids.
 */
function meantBy(id: string, found: readonly Session[]): readonly Session[] {
  const ids = new Set(found.map(({ session }) => session));
  if (ids.has(id)) return found.filter(({ session }) => session === id);
  if (ids.size <= 1) return found;
  throw new CliError(
    `the ids of ${ids.size} sessions start with ${id}. Use more characters: ${[...ids].slice(0, MAX_SUGGESTIONS).join(', ')}`,
    EXIT.usage,
  );
}

/**
 * Returns the names that sessions can have for a folder: with `~` for the home folder, and with the
 * whole path at the capture level `full`.
 */
export function folderNames(path: string | undefined): readonly string[] | undefined {
  if (path === undefined) return undefined;
  const folder = resolve(path === '~' || path.startsWith('~/') ? homedir() + path.slice(1) : path);
  return [...new Set([withTilde(folder), folder])];
}
