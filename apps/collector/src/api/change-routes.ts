import type { Principal } from '@aepkit/access';
import { string } from '@aepkit/console/schemas';
import { type Lifecycle, RouteError } from '@aepkit/endpoint';
import type { History } from '@aepkit/history';
import { delay, systemTimers, within } from '@aepkit/utils';
import { stream } from 'hono/streaming';

import type { AddRoute } from './api.js';
import { whole } from './parameters.js';
import { viewSession } from './views.js';

/** Shortest time between two updates of one client, in milliseconds. */
const UPDATE_MS = 250;
/**
 * Silence after which a comment shows clients and proxies that the stream is alive, in
 * milliseconds.
 */
const HEARTBEAT_MS = 15_000;
/** Sessions in one update. The next update has the rest. */
const MAX_SESSIONS = 500;
const MAX_CLIENTS = 100;
const HEADERS = {
  'content-type': 'text/event-stream',
  'cache-control': 'no-store',
  'x-accel-buffering': 'no',
};

/**
 * Adds `GET /api/changes`: Server-Sent Events with the sessions that changed, each in its latest
 * state, and the keys of deleted ones. The `id` of a message is the revision of the history to
 * continue from, so a client that slept gets one update, however much happened.
 */
export function changeRoutes(api: AddRoute, history: History): Lifecycle {
  const clients = new Set<AbortController>();
  const declaration = {
    summary:
      'Server-Sent Events: `sessions` that changed, in their latest state, and keys of `deleted` ones',
    scope: 'observe',
    parameters: {
      after: whole('`revision` to continue from'),
      session: whole('`key` of the only session to report'),
    },
    answer: string,
    contentType: 'text/event-stream',
  } as const;
  api('GET /api/changes', declaration, ({ after, session }, reader, c) => {
    if (clients.size >= MAX_CLIENTS) {
      throw new RouteError(
        503,
        'unavailable',
        'too many clients read changes. Close some tabs of the page',
        { 'retry-after': '10' },
      );
    }
    const last = c.req.header('last-event-id') ?? '';
    // An `EventSource` reconnects with its original URL, so `Last-Event-ID` is newer than `after`.
    const revision = /^\d{1,16}$/.test(last) ? Number(last) : (after ?? history.revision());
    const client = new AbortController();
    clients.add(client);
    for (const [name, value] of Object.entries(HEADERS)) c.header(name, value);
    return stream(c, async (output) => {
      output.onAbort(() => client.abort());
      try {
        // If the client does not read, `write` waits and no updates pile up. The next update then
        // has the latest state.
        for await (const message of updates(history, revision, session, reader, client.signal)) {
          await output.write(message);
        }
      } catch {
        // The history cannot be read. The client connects again.
      }
      clients.delete(client);
    });
  });
  return { close: () => clients.forEach((client) => client.abort()) };
}

/** Returns the messages for one client, until the signal aborts. */
async function* updates(
  history: History,
  after: number,
  session: number | undefined,
  reader: Principal,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const isWanted = (key: number): boolean => session === undefined || key === session;
  let revision = after;
  yield ': open\n\n';
  while (!signal.aborted) {
    if (history.revision() === revision) {
      const changed = Promise.withResolvers<true>();
      const removeListener = history.onChange(() => changed.resolve(true));
      if (
        !(await within(systemTimers, HEARTBEAT_MS, changed.promise, signal).finally(removeListener))
      ) {
        yield ': alive\n\n';
      }
      continue;
    }
    const now = Date.now();
    const changes = await history.changes(revision, MAX_SESSIONS);
    ({ revision } = changes);
    const sessions = changes.sessions
      .filter(({ key }) => isWanted(key))
      .flatMap((summary) => viewSession(summary, now, reader) ?? []);
    yield `id: ${revision}\ndata: ${JSON.stringify({ now, revision, sessions, deleted: changes.deleted.filter(isWanted) })}\n\n`;
    await delay(systemTimers, UPDATE_MS, signal);
  }
}
