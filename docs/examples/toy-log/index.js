// Everything that a shared log needs. Logs that are opened on the same engine play the part of
// processes, and the engine plays that of your database or broker.
import { randomUUID } from 'node:crypto';

import { memoryLog } from '@aepkit/hub';
import {
  DEFAULT_SENDER,
  findWrittenSessions,
  sessionTakenError,
  SharedRouter,
} from '@aepkit/hub/durable';

export function createEngine() {
  return {
    id: randomUUID(),
    events: memoryLog(),
    owners: new Map(),
    leases: new Map(),
    claims: new Map(),
    routers: new Map(),
  };
}

export function openToyLog(engine) {
  const replica = randomUUID();
  const log = {
    // `memoryLog` has every required member. Yours implements them with its engine.
    ...engine.events,
    id: engine.id,
    // A real engine checks the owners in the transaction that stores the batch.
    async append(batch, sender = DEFAULT_SENDER) {
      const sessions = findWrittenSessions(batch, sender);
      const taken = sessions.filter(
        (name) => (engine.owners.get(name) ?? sender.name) !== sender.name,
      );
      if (taken.length > 0) throw sessionTakenError(taken, batch);
      for (const name of sessions) engine.owners.set(name, sender.name);
      return await engine.events.append(batch, sender);
    },
    findOwner: async (session) => engine.owners.get(session),
    shared: {
      // Here, every log hears of a commit at once. Yours reads whatever it hasn't seen yet.
      sync: async () => undefined,
      lead: (name, task) => lead(engine, name, task),
      createRouter: (options) => connectRouter(engine, replica, log, options),
      // This engine never loses a commit. If yours can, in a failover, call the listener then.
      onReset: () => () => undefined,
    },
    // If a real process dies, the others must notice that its heartbeat has stopped.
    async close() {
      engine.routers.delete(replica);
      for (const id of engine.claims.keys()) if (id.startsWith(replica)) engine.claims.delete(id);
      for (const router of engine.routers.values()) router.forget(replica);
    },
    [Symbol.asyncDispose]: () => log.close(),
  };
  return log;
}

function connectRouter(engine, replica, log, options) {
  const transport = {
    replica,
    publish(id) {
      queueMicrotask(() => {
        const claims = router.claimsOf(id);
        if (claims === undefined) engine.claims.delete(id);
        else engine.claims.set(id, claims);
        for (const other of engine.routers.values()) other.mirror(id, claims);
      });
    },
    // Claims arrive here before their Events are acknowledged, so there's nothing to fetch.
    sync: async () => undefined,
    async send(to, message) {
      engine.routers.get(to)?.receive(message);
      return engine.routers.has(to);
    },
  };
  const router = new SharedRouter(log, transport, options);
  for (const [id, claims] of engine.claims) router.mirror(id, claims);
  engine.routers.set(replica, router);
  return router;
}

/** Waits for the previous holder of the name. A real lease also expires. */
function lead({ leases }, name, task) {
  const stop = new AbortController();
  const previous = leases.get(name);
  async function run() {
    await previous;
    while (!stop.signal.aborted) await task(stop.signal);
  }
  leases.set(name, run());
  return { close: async () => stop.abort() };
}
