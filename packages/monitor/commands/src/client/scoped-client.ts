import { sumCosts } from '@aepkit/activity';
import type { Session, SessionList } from '@aepkit/api';
import { type Client, listSessions } from '@aepkit/api/client';
import { CliError } from '@aepkit/commands';
import type { Selection } from '@aepkit/mcp/scope';
import { own } from '@aepkit/utils';

type Caller = Pick<Client, 'call'>;
interface Query {
  readonly folder?: readonly string[] | undefined;
}

/** The most folders that one request can name. */
const MAX_FOLDERS = 40;

/**
 * Returns a client that lists, finds and counts only the selected sessions. All other routes with
 * content need a `sessionId`, which commands get from these.
 */
export function limitClient(client: Caller, selection: Selection): Caller {
  const narrow = <Q extends Query>(query: Q): Q => ({
    ...query,
    folder: query.folder ?? selection.folders,
    trusted: true,
  });

  const limited: Caller = {
    call: (async (name: string, query: Query = {}) => {
      if (name === 'GET /api/sessions') {
        const page = await client.call(name, narrow(query));
        const sessions = page.sessions.filter(selection.includes);
        // The collector's total may count sessions that the selection leaves out.
        return { ...page, sessions, total: sumSessions(sessions), rebuilding: undefined };
      }
      if (name === 'GET /api/search') {
        const page = await client.call(name, narrow(query));
        const results = page.results.filter(({ session }) => selection.includes(session));
        const hits = results.reduce((sum, { count }) => sum + count, 0);
        const total = { sessions: results.length, hits, hasOlder: page.next !== undefined };
        return { ...page, results, total };
      }
      if (name === 'GET /api/facets' || name === 'GET /api/find') {
        throw new CliError(`agents can't use ${name}`);
      }
      if (name === 'GET /api/usage' && own(query, 'sessionId') === undefined && selection.folders) {
        return await client.call(name, { ...query, folder: await listFolders(query) });
      }
      return await (client.call as (name: string, query: Query) => Promise<unknown>)(name, query);
    }) as Client['call'],
  };

  /** Usage matches folders exactly, so it needs each subfolder of the project. */
  async function listFolders({ folder: wanted }: Query): Promise<string[]> {
    const { sessions } = await listSessions(limited);
    const all = [...new Set(sessions.flatMap(({ folder }) => folder ?? []))];
    const chosen = all.filter((folder) => wanted?.includes(folder) ?? true);
    // An empty list would mean every folder.
    return chosen.length === 0 ? ['(none)'] : chosen.slice(0, MAX_FOLDERS);
  }
  return limited;
}

/** Returns the total of some sessions. */
export function sumSessions(sessions: readonly Session[]): SessionList['total'] {
  return {
    sessions: sessions.length,
    projects: new Set(sessions.flatMap(({ project }) => project ?? [])).size,
    cost: sumCosts(sessions.flatMap(({ cost }) => cost ?? [])),
  };
}
