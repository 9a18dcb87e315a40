import { CliError } from '@aepkit/commands';
import type { Client } from '@aepkit/model/api/client';

import type { Selection } from '../mcp/project.js';

type Caller = Pick<Client, 'call'>;

/** The routes that accept a session filter. */
const FILTERABLE_ROUTES = /^GET \/api\/(?:sessions|search|facets|usage|insights)$/;
/** These cover all sessions, and can't be limited. */
const FORBIDDEN_ROUTES = /^GET \/api\/projects\b/;

/**
 * Returns a client that lists, searches and counts only the selected sessions. Every other route
 * with content needs a `sessionId`, which commands can only get from these.
 */
export function limitClient(client: Caller, { filter }: Selection): Caller {
  const call = client.call as (name: string, query: object) => Promise<unknown>;
  return {
    call: (async (name: string, query: object = {}) => {
      if (FORBIDDEN_ROUTES.test(name)) throw new CliError(`agents can't use ${name}`);
      return await call(name, FILTERABLE_ROUTES.test(name) ? { ...query, ...filter } : query);
    }) as Client['call'],
  };
}
