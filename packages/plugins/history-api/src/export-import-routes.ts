// Exports and imports Events as NDJSON, for `aep export`, `aep import FILE` and uplinks. For the
// past sessions of agents, see `@aepkit/plugin-hooks`. An uplink sends the history of another
// collector to this one. We store the offset that it has reached in a checkpoint.
import { AsyncLocalStorage } from 'node:async_hooks';

import type { Principal } from '@aepkit/access';
import { ROUTES } from '@aepkit/api';
import { type AddRoute, invalidParameter } from '@aepkit/api/server';
import type { HttpLimits } from '@aepkit/binding-http/plugin';
import { httpBinding } from '@aepkit/binding-http/server';
import { isCommand, type WireEvent } from '@aepkit/envelope';
import type { History, StoredEvent } from '@aepkit/history';
import { type Hub, HubError } from '@aepkit/hub';
import type { Host } from '@aepkit/plugin';
import { defined } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';
import { Hono } from 'hono';

import { readFilter } from './parameters.js';
import { viewEvent } from './views.js';

/**
 * Request header of an uplink: `<id> <after> <through>`. The request has the Events of collector
 * `id` after the offset `after`, up to and including `through`.
 */
export const UPLINK_HEADER = 'aep-uplink';

/** Maximum size of a page in characters. Its last Event can exceed it. */
export const EXPORT_PAGE_CHARS = 1_048_576;
/** Maximum number of Events that are read for one page, including those that do not match. */
export const EXPORT_PAGE_SCAN = 20_000;

/**
 * Adds `GET /api/export`. If its Events are imported into an empty history in this order, both
 * histories give the same replay.
 */
export function exportRoute(api: AddRoute, history: History): void {
  const contract = ROUTES['GET /api/export'];
  api(contract, async (input, caller) => {
    const filter = readFilter(input.filter);
    const toJson = (stored: StoredEvent): string | undefined =>
      filter?.matches(stored.event) === false ? undefined : viewEvent(stored, caller).json;

    // In a shared database, this waits for the Events that other collectors have acknowledged.
    await history.sync?.();
    const through = Math.min(input.through ?? Infinity, history.offset());
    const events = history.events({ since: input.since, until: input.until, after: input.after });
    const { lines, next } = await exportPage(events, through, toJson);

    const headers = defined({
      'content-type': contract.contentType,
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
      // Lets a client notice an incomplete page. A proxy may change `content-length`.
      'aep-count': String(lines.length),
      'aep-through': String(through),
      'aep-next': next?.toString(),
    });
    return new Response(lines.join(''), { headers });
  });
}

/**
 * Returns the lines of one page, and the offset after which the next page begins, if there is one.
 *
 * @param through offset of the last Event that belongs to the export
 * @param toJson returns undefined for an Event that is not wanted
 */
export async function exportPage(
  events: AsyncIterable<StoredEvent>,
  through: number,
  toJson: (event: StoredEvent) => string | undefined,
): Promise<{ lines: string[]; next?: number }> {
  const lines: string[] = [];
  let chars = 0;
  let looked = 0;
  for await (const stored of events) {
    if (stored.offset > through) break;

    const json = toJson(stored);
    looked += 1;
    if (json !== undefined) {
      lines.push(`${json}\n`);
      chars += json.length;
    }

    const isFull = chars >= EXPORT_PAGE_CHARS || looked >= EXPORT_PAGE_SCAN;
    if (isFull && stored.offset < through) return { lines, next: stored.offset };
  }
  return { lines };
}

/** What passes between an HTTP request and the ingest of its Events. */
interface ImportRequest {
  /** The uplink header. */
  readonly uplink: string | undefined;
  duplicates: number;
}

/**
 * Adds `POST /api/import/events` for Events from another log, and `GET /api/uplinks/{id}`. Commands
 * among the Events are stored and shown, but not sent to agents.
 */
export function importRoutes(
  host: Host,
  { api, history, limits }: { api: AddRoute; history: History; limits: HttpLimits },
): void {
  // The HTTP binding reads the body, and knows nothing about uplinks. `requests` carries the uplink
  // header to `ingest`, and the count of duplicates back.
  const requests = new AsyncLocalStorage<ImportRequest>();

  const hub: Pick<Hub, 'ingest' | 'info'> = {
    info: () => host.hub.info(),
    async ingest(events, { principal }) {
      checkCommands(events, principal);
      const request = requests.getStore();
      const range =
        request?.uplink === undefined ? undefined : parseUplinkRange(request.uplink, principal);
      if (range !== undefined) await checkNoneMissing(history, range);

      const receipt = await host.hub.ingest(events, { principal, via: 'link' });
      // Store the offset after the Events, so that no backup has the offset without them.
      if (range !== undefined) await history.setCheckpoint(range.checkpoint, range.through);

      const duplicates = receipt.admissions.filter((admission) => admission === 'duplicate');
      if (request !== undefined) request.duplicates = duplicates.length;
      return receipt;
    },
  };

  const app = new Hono();
  app.use('/events', async (c, next) => {
    const request = { uplink: c.req.header(UPLINK_HEADER), duplicates: 0 };
    await requests.run(request, next);
    if (c.res.status === 202) c.res.headers.set('aep-duplicates', String(request.duplicates));
  });
  const binding = httpBinding({
    ...limits,
    hub,
    access: host.access,
    endpoints: () => host.endpoints(),
    onRejection: (rejection) => host.log.debug({ rejection }, 'a request was rejected'),
  });
  host.mount('/api/import', app.route('/', binding));

  api(ROUTES['GET /api/uplinks/{id}'], async ({ id }, caller) => {
    if (id === host.id) {
      throw invalidParameter('the uplink leads to its own collector. Set it to another one');
    }
    const offset = await history.checkpoint(checkpointName(id, caller));
    return { offset: offset ?? 0 };
  });
}

/**
 * A token needs the scope `control` to import commands. Otherwise its owner could forge who has
 * given a command to an agent. Callers without a token are not checked. They get here only from
 * this machine, and only while no tokens are configured.
 */
function checkCommands(events: readonly WireEvent[], sender: Principal): void {
  if (!sender.authenticated || sender.scopes.has('control')) return;

  const index = events.findIndex(({ event }) => isCommand(event.type));
  if (index >= 0) {
    throw new HubError('command-refused', 'a recorded command needs the scope control', { index });
  }
}

/** The offsets in the log of another collector that a batch covers. */
interface UplinkRange {
  /** Name of the checkpoint with the offset that has arrived. */
  readonly checkpoint: string;
  readonly after: number;
  readonly through: number;
}

/** Parses the uplink header: the id of the sending collector, and two offsets. */
function parseUplinkRange(header: string, sender: Principal): UplinkRange {
  const parts = /^(?<id>\w{26}) (?<after>\d{1,15}) (?<through>\d{1,15})$/.exec(header)?.groups;
  if (parts?.id === undefined) {
    throw invalidParameter(`${UPLINK_HEADER} must be an id and two offsets`);
  }
  return {
    checkpoint: checkpointName(parts.id, sender),
    after: Number(parts.after),
    through: Number(parts.through),
  };
}

async function checkNoneMissing(history: History, range: UplinkRange): Promise<void> {
  const arrived = (await history.checkpoint(range.checkpoint)) ?? 0;
  if (range.after > arrived) {
    throw new RouteError(409, 'events-missing', 'earlier Events are missing here. Send them first');
  }
}

/**
 * Returns the name of the checkpoint for an uplink. It includes the name of the token, so that no
 * sender can change the offset of another. If `rescueHistory` loses Events, it removes the
 * checkpoints that begin with `received from `, so that the uplinks start again.
 */
function checkpointName(id: string, { name }: Principal): string {
  return `received from ${id} ${name}`;
}
