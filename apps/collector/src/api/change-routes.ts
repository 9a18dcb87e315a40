import { RouteError } from '@aepkit/endpoint';
import type { History } from '@aepkit/history';

import type { ApiPlugin } from './api.js';
import { whole } from './parameters.js';
import { string } from './schema.js';
import { viewSession } from './sessions.js';

/** Shortest time between two updates of one client, in milliseconds. */
const UPDATE_MS = 250;
/** A comment that shows clients and proxies that the stream is alive, in milliseconds. */
const HEARTBEAT_MS = 15_000;
const MAX_SESSIONS = 500;
const MAX_CLIENTS = 100;

/**
 * Adds `GET /api/changes`: Server-Sent Events with the sessions that changed, each in its latest state, and the keys of deleted ones. `id` is the revision to continue from,
 * so a client that slept gets one update, however much happened.
 */
export function changeRoutes(history: History): ApiPlugin {
  return ({ api }) => {
    const clients = new Set<() => void>();
    const declaration = {
      summary: 'Server-Sent Events: `sessions` that changed, in their latest state, and keys of `deleted` ones', scope: 'observe',
      parameters: { after: whole('`revision` to continue from'), session: whole('`key` of the only session to report') }, answer: string, contentType: 'text/event-stream',
    } as const;
    api('GET /api/changes', declaration, ({ after, session }, reader, c) => {
      const last = c.req.header('last-event-id') ?? '';
      let revision = after ?? (/^\d{1,16}$/.test(last) ? Number(last) : history.revision());
      if (clients.size >= MAX_CLIENTS) throw new RouteError(503, 'unavailable', 'too many clients read changes', { 'retry-after': '10' });
      const isWanted = (key: number): boolean => session === undefined || key === session;
      const encoder = new TextEncoder();
      let stop = (): void => undefined;
      const body = new ReadableStream<Uint8Array>({
        start(stream) {
          let timer: NodeJS.Timeout | undefined;
          let sent = 0;
          let closed = false;
          const send = async (): Promise<void> => {
            timer = undefined;
            sent = performance.now();
            // A client that does not read gets the latest state when it does.
            if ((stream.desiredSize ?? 0) <= 0) {
              later();
              return;
            }
            const now = Date.now();
            const changes = await history.changes(revision, MAX_SESSIONS);
            if (closed || changes.revision === revision) return;
            ({ revision } = changes);
            if (revision < history.revision()) later();
            const deleted = changes.deleted.filter(isWanted);
            const sessions = changes.sessions.filter(({ key }) => isWanted(key)).flatMap((summary) => viewSession(summary, now, reader) ?? []);
            stream.enqueue(encoder.encode(`id: ${revision}\ndata: ${JSON.stringify({ now, revision, sessions, deleted })}\n\n`));
          };
          const later = (): void => {
            timer ??= setTimeout(() => void send().catch(() => stop()), Math.max(0, sent + UPDATE_MS - performance.now()));
          };
          const remove = history.onChange(later);
          const beat = setInterval(() => {
            if ((stream.desiredSize ?? 0) > 0) stream.enqueue(encoder.encode(': alive\n\n'));
          }, HEARTBEAT_MS);
          stop = () => {
            if (closed) return;
            closed = true;
            clients.delete(stop);
            remove();
            clearTimeout(timer);
            clearInterval(beat);
            stream.close();
          };
          clients.add(stop);
          stream.enqueue(encoder.encode(': open\n\n'));
          if (revision < history.revision()) later();
        },
        cancel: () => stop(),
      });
      return new Response(body, { headers: { 'content-type': 'text/event-stream', 'cache-control': 'no-store', 'x-accel-buffering': 'no' } });
    });
    return {
      close() {
        for (const stop of [...clients]) stop();
      },
    };
  };
}
