import type { Client } from '@aepkit/api/client';
import { CliError } from '@aepkit/commands';
import type { Selection } from '@aepkit/mcp/scope';

type Caller = Pick<Client, 'call'>;

/** The routes that take the filter of sessions. */
const FILTERED = /^GET \/api\/(?:sessions|search|facets|usage|waits|tools|insights)$/;
/** These cover all sessions, and can't be limited. */
const UNFILTERED = /^GET \/api\/(?:find|projects)\b/;

/**
 * Returns a client that lists, finds and counts only the selected sessions. All other routes with
 * content need a `sessionId`, which commands get from these.
 */
export function limitClient(client: Caller, { filter }: Selection): Caller {
  const call = client.call as (name: string, query: object) => Promise<unknown>;
  return {
    call: (async (name: string, query: object = {}) => {
      if (UNFILTERED.test(name)) throw new CliError(`agents can't use ${name}`);
      return await call(name, FILTERED.test(name) ? { ...query, ...filter } : query);
    }) as Client['call'],
  };
}
