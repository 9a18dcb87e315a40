// A token can be limited to its own sessions, and a reader can ask for those of one person. Routes
// need no code for either: they get a history that has no other sessions.
import type { Principal } from '@aepkit/access';
import type { AddRoute, Contract, Handler } from '@aepkit/api/server';
import { BoundedMap } from '@aepkit/utils';

import type { CatalogReader } from './sessions/catalog.js';

/** Names of the tokens, each with its person if it has one. */
export type People = ReadonlyMap<string, string | undefined>;

/** Lists of senders whose handlers stay in memory, with their caches. */
const MAX_LISTS = 100;

/** Returns the senders whose sessions a request is about. Undefined: all. */
export function selectSenders(
  { only }: Principal,
  person: string | undefined,
  people: People,
): readonly string[] | undefined {
  if (person === undefined) return only?.sender;
  const tokens = [...people.keys()].filter((name) => people.get(name) === person);
  // A sender is found by its own name too, unless that is the token of another person.
  const wanted =
    tokens.length > 0 && people.get(person) !== undefined ? tokens : [person, ...tokens];
  return wanted.filter((sender) => only?.sender?.includes(sender) ?? true);
}

/** Returns a history in which queries find only the sessions of some senders. */
export function limitHistory<H extends CatalogReader>(history: H, senders: readonly string[]): H {
  const isOwn = async (query: { session: string } | { sessionId: number }): Promise<boolean> =>
    (await history.sessions({ ...query, senders, limit: 1 })).length > 0;

  // This lists all methods, so that a new one does not compile until it is limited too.
  const reader: CatalogReader = {
    catalog: {
      entries: async () =>
        (await history.catalog.entries()).filter(({ sender }) => senders.includes(sender)),
      costs: (entries) => history.catalog.costs(entries),
    },
    offset: () => history.offset(),
    revision: () => history.revision(),
    caughtUp: (part) => history.caughtUp(part),
    checkpoint: (name) => history.checkpoint(name),
    // Only to find a forged copy of a request, which may be anywhere.
    has: (source, id) => history.has(source, id),
    sessions: (query) => history.sessions({ ...query, senders }),
    rows: (table, query) => history.rows(table, { ...query, senders }),
    events: (query) => history.events({ ...query, senders }),
    usage: (query) => history.usage({ ...query, senders }),
    waits: (query) => history.waits({ ...query, senders }),
    notableCalls: (query) => history.notableCalls({ ...query, senders }),
    search: (query) => history.search({ ...query, senders }),
    gaps: async (sessionId) => ((await isOwn({ sessionId })) ? history.gaps(sessionId) : []),
    deletedPosition: () => Promise.resolve(undefined),
    async senders() {
      return (await history.senders()).filter(({ sender }) => senders.includes(sender));
    },
    async changes(after, limit) {
      const changes = await history.changes(after, limit);
      return {
        ...changes,
        sessions: changes.sessions.filter(({ sender }) => senders.includes(sender)),
      };
    },
    async event(source, id) {
      const stored = await history.event(source, id);
      const session = stored?.event.session;
      return session !== undefined && (await isOwn({ session })) ? stored : undefined;
    },
  };
  return { ...history, ...reader };
}

/**
 * Adds routes that obey the limit of a token and the parameter `person`. It calls `addRoutes` for
 * the whole history, and again for each list of senders that a request selects.
 */
export function addLimitedRoutes<H extends CatalogReader>(
  api: AddRoute,
  { history, readPeople }: { readonly history: H; readonly readPeople: () => People },
  addRoutes: (api: AddRoute, history: H) => void,
): void {
  const lists = new BoundedMap<ReadonlyMap<Contract, unknown>>(MAX_LISTS);

  function findHandler<C extends Contract>(contract: C, senders: readonly string[]): Handler<C> {
    const key = JSON.stringify(senders);
    let handlers = lists.touch(key);
    if (handlers === undefined) {
      const added = new Map<Contract, unknown>();
      addRoutes((each, handler) => added.set(each, handler), limitHistory(history, senders));
      lists.set(key, added);
      handlers = added;
    }
    return handlers.get(contract) as Handler<C>;
  }

  addRoutes((contract, handler) => {
    const limited: typeof handler = (input, caller, c) => {
      const { person } = input as { readonly person?: string };
      const senders = selectSenders(caller, person, readPeople());
      const handle = senders === undefined ? handler : findHandler(contract, senders);
      return handle(input, caller, c);
    };
    api(contract, limited, { obeysSenders: true });
  }, history);
}
