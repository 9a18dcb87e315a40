// Exports and imports Events as NDJSON, for `aep export`, `aep import FILE` and uplinks. For the
// past sessions of agents, see `setup-routes.ts`. An uplink sends the history of another collector
// to this one. We store the offset that it has reached in a checkpoint: a named number in our
// history.
import { AsyncLocalStorage } from 'node:async_hooks';

import type { Principal } from '@aepkit/access';
import { httpBinding } from '@aepkit/binding-http/server';
import { number, object, string } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import { isCommand } from '@aepkit/envelope';
import type { History, StoredEvent } from '@aepkit/history';
import { type Hub, HubError } from '@aepkit/hub';
import { defined } from '@aepkit/utils';

import { UPLINK_HEADER } from '../uplink/centre.js';
import type { AddRoute, CollectorContext } from './api.js';
import { filter, inPath, invalidParameter, text, whole, withDefault } from './parameters.js';
import { eventFor } from './views.js';

/** Maximum size of a page in characters. Its last Event can exceed it. */
export const EXPORT_PAGE_CHARS = 1_048_576;
/** Maximum number of Events that are read for one page, including those that do not match. */
export const EXPORT_PAGE_SCAN = 20_000;

const PARAMETERS = {
  filter,
  since: whole('earliest time'),
  until: whole('Events before this time'),
  after: withDefault(whole('`aep-next` of the page before'), 0),
  through: whole('`aep-through` of the page before'),
};

/**
 * Adds `GET /api/export`. If its Events are imported into an empty history in this order, both
 * histories give the same replay.
 */
export function exportRoute(api: AddRoute, history: History): void {
  const summary =
    'everything stored as NDJSON, in the order of the log, page by page. `aep-through` and `aep-next` are `through` and `after` of the next page';
  const contentType = 'application/x-ndjson';
  api(
    'GET /api/export',
    { summary, scope: 'observe', parameters: PARAMETERS, answer: string, contentType },
    async ({ filter, through: given = Infinity, ...query }, reader) => {
      // In a shared database, this waits for the Events that other collectors have acknowledged.
      await history.sync?.();
      const through = Math.min(given, history.offset());
      const { lines, next } = await exportPage(history.events(query), through, (stored) =>
        filter?.matches(stored.event) === false ? undefined : eventFor(reader, stored).json,
      );
      // `aep-count` lets a client notice an incomplete page. `content-length` is not enough, since
      // a proxy may change it.
      const headers = defined({
        'aep-count': String(lines.length),
        'aep-through': String(through),
        'aep-next': next?.toString(),
      });
      return new Response(lines.join(''), {
        headers: {
          'content-type': contentType,
          'cache-control': 'no-store',
          'x-content-type-options': 'nosniff',
          ...headers,
        },
      });
    },
  );
}

/**
 * Returns the lines of one page, and the offset after which the next page begins, if there is one.
 *
 * @param through offset of the last Event that belongs to the export
 * @param jsonOf returns undefined for an Event that is not wanted
 */
export async function exportPage(
  events: AsyncIterable<StoredEvent>,
  through: number,
  jsonOf: (event: StoredEvent) => string | undefined,
): Promise<{ lines: string[]; next?: number }> {
  const lines: string[] = [];
  let chars = 0;
  let looked = 0;
  for await (const stored of events) {
    if (stored.offset > through) break;
    const json = jsonOf(stored);
    if (json !== undefined) lines.push(`${json}\n`);
    chars += json?.length ?? 0;
    looked += 1;
    if (stored.offset < through && (chars >= EXPORT_PAGE_CHARS || looked >= EXPORT_PAGE_SCAN)) {
      return { lines, next: stored.offset };
    }
  }
  return { lines };
}

/**
 * Adds `POST /api/import/events` for Events from another log, and `GET /api/uplinks/{id}`. Commands
 * among the Events are stored and shown, but not sent to agents. A token needs the scope `control`
 * to import commands. Otherwise its owner could forge who has given a command to an agent. Callers
 * without a token are not checked. They get here only from this machine, and only while no tokens
 * are configured.
 */
export function importRoutes({ app, api, http, history, id: ownId }: CollectorContext): undefined {
  // The HTTP binding reads the body, and knows nothing about uplinks. `requests` carries the uplink
  // header to `ingest`, and the count of duplicates back.
  const requests = new AsyncLocalStorage<{
    readonly uplink: string | undefined;
    duplicates: number;
  }>();
  const hub: Pick<Hub, 'ingest' | 'info'> = {
    info: () => http.hub.info(),
    async ingest(events, { principal }) {
      const index =
        principal.authenticated && !principal.scopes.has('control')
          ? events.findIndex(({ event }) => isCommand(event.type))
          : -1;
      if (index >= 0) {
        throw new HubError('command-refused', 'a recorded command needs the scope control', {
          index,
        });
      }
      const request = requests.getStore();
      const range = request?.uplink === undefined ? undefined : rangeOf(request.uplink, principal);
      if (
        range !== undefined &&
        range.after > ((await history.checkpoint(range.checkpoint)) ?? 0)
      ) {
        throw new RouteError(
          409,
          'events-missing',
          'earlier Events are missing here. Send them first',
        );
      }
      const receipt = await http.hub.ingest(events, { principal, via: 'link' });
      // Store the offset after the Events, so that no backup has the offset without them.
      if (range !== undefined) await history.setCheckpoint(range.checkpoint, range.through);
      if (request !== undefined) {
        request.duplicates = receipt.admissions.filter(
          (admission) => admission === 'duplicate',
        ).length;
      }
      return receipt;
    },
  };
  app.use('/api/import/events', async (c, next) => {
    const request = { uplink: c.req.header(UPLINK_HEADER), duplicates: 0 };
    await requests.run(request, next);
    if (c.res.status === 202) c.res.headers.set('aep-duplicates', String(request.duplicates));
  });
  app.route('/api/import', httpBinding({ ...http, hub }));

  const summary =
    'offset in the log of another collector up to which its uplink has sent everything';
  const parameters = { id: inPath(text('id of that collector')) };
  api(
    'GET /api/uplinks/{id}',
    { summary, scope: 'emit', parameters, answer: object({ offset: number }) },
    async ({ id }, caller) => {
      if (id === ownId) {
        throw invalidParameter('the uplink leads to its own collector. Set it to another one');
      }
      return { offset: (await history.checkpoint(checkpointName(id, caller))) ?? 0 };
    },
  );
}

/**
 * Parses the uplink header: the id of the sending collector, and the range of offsets in its log
 * that the batch covers.
 */
function rangeOf(
  header: string,
  sender: Principal,
): { readonly checkpoint: string; readonly after: number; readonly through: number } {
  const [, id, after, through] = /^(\w{26}) (\d{1,15}) (\d{1,15})$/.exec(header) ?? [];
  if (id === undefined) throw invalidParameter(`${UPLINK_HEADER} must be an id and two offsets`);
  return { checkpoint: checkpointName(id, sender), after: Number(after), through: Number(through) };
}

/**
 * Returns the name of the checkpoint for an uplink. It includes the name of the token, so that no
 * sender can change the offset of another. If `rescueHistory` loses Events, it removes the
 * checkpoints that begin with `received from `, so that the uplinks start again.
 */
function checkpointName(id: string, { name }: Principal): string {
  return `received from ${id} ${name}`;
}
