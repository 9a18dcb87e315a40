// A token can be restricted to its own sessions, and a caller can filter by person. Routes don't
// handle either case: they're given a view of the history that contains nothing else.
import type { Principal } from '@aepkit/access';
import type { AddRoute, Contract, Handler } from '@aepkit/model/api/server';
import { BoundedMap } from '@aepkit/utils';

import type { CatalogReader } from './sessions/catalog.js';

/** Maps token names to their person, if any. */
export type People = ReadonlyMap<string, string | undefined>;

/** Number of sender lists whose handlers, and their caches, are kept in memory. */
const MAX_CACHED_SCOPES = 100;

/** Returns the senders that a request is limited to, or undefined for no limit. */
export function selectSenders(
  { only }: Principal,
  person: string | undefined,
  people: People,
): readonly string[] | undefined {
  if (person === undefined) return only?.sender;
  const tokens = [...people.keys()].filter((name) => people.get(name) === person);
  // `person` can also be a sender's name, unless that token belongs to someone else.
  const senders =
    tokens.length > 0 && people.get(person) !== undefined ? tokens : [person, ...tokens];
  return senders.filter((sender) => only?.sender?.includes(sender) ?? true);
}

/** Returns a view of the history that only contains these senders' sessions. */
export function limitHistory<H extends CatalogReader>(history: H, senders: readonly string[]): H {
  const isVisible = async (session: string): Promise<boolean> =>
    (await history.sessions({ session, senders, limit: 1 })).length > 0;

  // Every method is listed, so a new one won't compile until it's restricted too.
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
    // Unrestricted, because it's only used to detect forged requests, which could be anywhere.
    has: (source, id) => history.has(source, id),
    sessions: (query) => history.sessions({ ...query, senders }),
    rows: (table, query) => history.rows(table, { ...query, senders }),
    events: (query) => history.events({ ...query, senders }),
    usage: (query) => history.usage({ ...query, senders }),
    notableCalls: (query) => history.notableCalls({ ...query, senders }),
    search: (query) => history.search({ ...query, senders }),
    deletedAt: () => Promise.resolve(undefined),
    placeholders: () => Promise.resolve([]),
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
      return session !== undefined && (await isVisible(session)) ? stored : undefined;
    },
  };
  return { ...history, ...reader };
}

/**
 * Adds routes that respect token restrictions and the `person` parameter. `addRoutes` is called
 * once for the whole history, and again for each distinct list of senders.
 */
export function addLimitedRoutes<H extends CatalogReader>(
  api: AddRoute,
  { history, readPeople }: { readonly history: H; readonly readPeople: () => People },
  addRoutes: (api: AddRoute, history: H) => void,
): void {
  const handlerCache = new BoundedMap<ReadonlyMap<Contract, unknown>>(MAX_CACHED_SCOPES);

  function getHandler<C extends Contract>(contract: C, senders: readonly string[]): Handler<C> {
    const key = JSON.stringify(senders);
    let handlers = handlerCache.touch(key);
    if (handlers === undefined) {
      const newHandlers = new Map<Contract, unknown>();
      addRoutes(
        (route, handler) => newHandlers.set(route, handler),
        limitHistory(history, senders),
      );
      handlerCache.set(key, newHandlers);
      handlers = newHandlers;
    }
    return handlers.get(contract) as Handler<C>;
  }

  addRoutes((contract, handler) => {
    const scopedHandler: typeof handler = (input, caller, c) => {
      const { person } = input as { readonly person?: string };
      const senders = selectSenders(caller, person, readPeople());
      const handle = senders === undefined ? handler : getHandler(contract, senders);
      return handle(input, caller, c);
    };
    api(contract, scopedHandler, { obeysSenders: true });
  }, history);
}
