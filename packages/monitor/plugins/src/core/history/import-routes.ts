// Imports NDJSON Events, for `aep history import FILE` and for uplinks, which forward another
// monitor's history to this one. Each uplink's progress is stored in a checkpoint.
import { AsyncLocalStorage } from 'node:async_hooks';

import type { Principal } from '@aepkit/access';
import { emitsAs, needsSession, toKeylessSender } from '@aepkit/access/internal/principal';
import { httpBinding } from '@aepkit/binding-http/hono';
import { isCommand, type WireEvent } from '@aepkit/envelope';
import { seal } from '@aepkit/envelope/internal';
import type { History } from '@aepkit/history';
import {
  type BackendOptions,
  createBackend,
  type Hub,
  HubError,
  type IngestReceipt,
  type Ingress,
} from '@aepkit/hub';
import { ROUTES } from '@aepkit/model/api';
import { type AddRoute, invalidParameter } from '@aepkit/model/api/server';
import type { Host } from '@aepkit/plugin';
import { RouteError } from '@aepkit/utils/http';
import { Hono } from 'hono';

/**
 * An uplink request header, `<id> <after> <through>`: the body holds monitor `id`'s Events with
 * `after < offset <= through`.
 */
export const UPLINK_HEADER = 'aep-uplink';

/**
 * An uplink request header, with any value, for Events whose sender the uplink's monitor doesn't
 * trust. They stay untrusted here too.
 */
export const KEYLESS_HEADER = 'aep-keyless';

/**
 * An uplink response header with the comma-separated indexes of Events that were skipped because
 * other senders own their sessions, or because they have none. Skipping them keeps later Events
 * flowing. Moving the sessions resets the uplink's offset, so it sends them again.
 */
export const LEFT_OUT_HEADER = 'aep-left-out';

/** State shared between an HTTP request and its `ingest` call. */
interface ImportRequest {
  readonly uplink: string | undefined;
  readonly isKeyless: boolean;
  duplicates: number;
  readonly leftOut: number[];
}

/**
 * Adds `POST /api/import/events` for Events from another log, and `GET /api/uplinks/{id}`. Commands
 * among the Events are stored and shown, but not sent to agents.
 */
export function importRoutes(
  host: Host,
  { api, history }: { api: AddRoute; history: History },
): void {
  // The HTTP binding reads the body, and knows nothing about uplinks. `requests` carries the uplink
  // header to `ingest`, and the count of duplicates back.
  const requests = new AsyncLocalStorage<ImportRequest>();

  const hub: BackendOptions['hub'] = {
    maxConnections: host.hub.maxConnections,
    connect: (options) => host.hub.connect(options),
    sync: () => host.hub.sync(),
    info: () => host.hub.info(),
    async ingest(events, { principal }) {
      assertMayImportCommands(events, principal);
      const request = requests.getStore();
      const range =
        request?.uplink === undefined ? undefined : parseUplinkRange(request.uplink, principal);
      if (range !== undefined) await assertNoGap(history, range);

      const from = toImportPrincipal(principal, request?.isKeyless === true);
      const leftOut = range === undefined ? undefined : request?.leftOut;
      const receipt = await store(host.hub, events, { principal: from, via: 'link' }, leftOut);
      // Store the offset after the Events, so that no backup has the offset without them.
      if (range !== undefined) await history.setCheckpoint(range.checkpoint, range.through);

      const duplicates = receipt.admissions.filter((admission) => admission === 'duplicate');
      if (request !== undefined) request.duplicates = duplicates.length;
      return receipt;
    },
  };

  const app = new Hono();
  app.use('/events', async (c, next) => {
    const isKeyless = c.req.header(KEYLESS_HEADER) !== undefined;
    const uplink = c.req.header(UPLINK_HEADER);
    const request: ImportRequest = { uplink, isKeyless, duplicates: 0, leftOut: [] };
    await requests.run(request, next);
    if (c.res.status !== 202) return;
    c.res.headers.set('aep-duplicates', String(request.duplicates));
    if (request.leftOut.length > 0) c.res.headers.set(LEFT_OUT_HEADER, request.leftOut.join());
  });
  const { maxConnections: _, ...limits } = host.backend.limits;
  const backend = createBackend({
    ...limits,
    hub,
    access: host.access,
    onRejected: (_binding, rejection) => host.logger.debug({ rejection }, 'a request was rejected'),
  });
  app.route('/', httpBinding(backend, { endpoints: (path) => host.endpoints(path) }));
  host.mount('/api/import', app);

  api(ROUTES['GET /api/uplinks/{id}'], async ({ id }, caller) => {
    if (id === host.id) {
      throw invalidParameter('the uplink points at its own monitor. Check the uplink setting');
    }
    const offset = await history.checkpoint(checkpointName(id, caller));
    return { offset: offset ?? 0 };
  });
}

/**
 * Stores a batch. If `leftOut` is given, Events that would hold up an uplink forever are skipped,
 * and their indexes are added to it: those for other senders' sessions, and those without a session
 * if the token needs one.
 */
async function store(
  hub: Hub,
  events: readonly WireEvent[],
  from: Ingress,
  leftOut: number[] | undefined,
): Promise<IngestReceipt> {
  if (leftOut === undefined) return await hub.ingest(events.map(seal), from);

  const ingestExcept = async (sessions: readonly (string | undefined)[]) => {
    const skipped = new Set(needsSession(from.principal) ? [undefined, ...sessions] : sessions);
    const kept = events.filter(({ event }) => !skipped.has(event.session));
    const receipt = await hub.ingest(kept.map(seal), from);
    for (const [index, { event }] of events.entries()) {
      if (skipped.has(event.session)) leftOut.push(index);
    }
    return receipt;
  };
  try {
    return await ingestExcept([]);
  } catch (error) {
    if (!(error instanceof HubError && error.code === 'session-taken')) throw error;
    return await ingestExcept(error.sessions);
  }
}

/**
 * An owner who has proved their rights restores their own history, and its sessions have to be
 * resumable afterwards. That gives them nothing new: they can also move any session to themselves.
 */
function toImportPrincipal(caller: Principal, isKeyless: boolean): Principal {
  if (isKeyless) return { ...caller, sender: toKeylessSender(emitsAs(caller)) };
  return caller.scopes.has('owner') ? { ...caller, isHook: true } : caller;
}

/**
 * Importing commands requires the `control` scope, or a token holder could forge who commanded an
 * agent. Unauthenticated callers are exempt: they're always local, and the history rejects their
 * commands for other senders' sessions.
 */
function assertMayImportCommands(events: readonly WireEvent[], sender: Principal): void {
  if (!sender.authenticated || sender.scopes.has('control')) return;

  const index = events.findIndex(({ event }) => isCommand(event.type));
  if (index >= 0) {
    throw new HubError('command-refused', 'importing a command requires the control scope', {
      index,
    });
  }
}

/** The range of the sending monitor's log that a batch covers. */
interface UplinkRange {
  /** The checkpoint that records how much has been received. */
  readonly checkpoint: string;
  readonly after: number;
  readonly through: number;
}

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

async function assertNoGap(history: History, range: UplinkRange): Promise<void> {
  const receivedOffset = (await history.checkpoint(range.checkpoint)) ?? 0;
  if (range.after > receivedOffset) {
    throw new RouteError(409, 'events-missing', 'earlier Events are missing here. Send them first');
  }
}

/**
 * Includes the token name, so one sender can't change another's offset. The `received from ` prefix
 * tells `rescueHistory` to remove it if Events are lost, which makes the uplink start over.
 */
function checkpointName(id: string, { name }: Principal): string {
  return `received from ${id} ${name}`;
}
