import { type Client, listSessions } from '@aepkit/api/client';
import type { Selection } from '@aepkit/mcp/scope';

type Caller = Pick<Client, 'call'>;
interface Query {
  readonly folder?: readonly string[] | undefined;
  readonly sessionId?: number;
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
  });

  const limited: Caller = {
    call: (async (name: string, query: Query = {}) => {
      if (name === 'GET /api/sessions') {
        const page = await client.call(name, narrow(query));
        return { ...page, sessions: page.sessions.filter(selection.includes) };
      }
      if (name === 'GET /api/find') {
        const page = await client.call(name, narrow(query));
        const sessions = page.sessions.filter(selection.includes);
        const ids = new Set<unknown>(sessions.map(({ sessionId }) => sessionId));
        return { ...page, sessions, hits: page.hits.filter(({ sessionId }) => ids.has(sessionId)) };
      }
      if (name === 'GET /api/usage' && query.sessionId === undefined && selection.folders) {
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
