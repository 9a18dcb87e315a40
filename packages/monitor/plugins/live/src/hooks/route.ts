import { addAbortListener } from 'node:events';

import { FairQueue, type Principal } from '@aepkit/access';
import { AdapterError, type HookAdapter, type HookRecord, parsePayload } from '@aepkit/adapter-kit';
import { type Agent, findCaller } from '@aepkit/agents';
import { findAgentProcess } from '@aepkit/agents/process';
import { bodyReader } from '@aepkit/binding-http';
import type { Capture } from '@aepkit/envelope';
import { isCapture } from '@aepkit/envelope/internal';
import {
  EXPECTS_JSON_HEADER,
  formatTicket,
  LISTEN_TYPE,
  TICKET_HEADER,
  TICKET_TYPE,
} from '@aepkit/hook-client/protocol';
import { type BatchLimits, json, RouteError, type RouteHandler } from '@aepkit/plugin';
import {
  BoundedMap,
  countJsonValues,
  defined,
  ignoreErrors,
  MAX_JSON_VALUES,
  ownString,
} from '@aepkit/utils';
import type { Context } from 'hono';

import type { Approvals, StoredCall } from '../approvals/approvals.js';
import type { ApprovalResult, PendingApproval } from '../approvals/holds.js';
import { type Hint, type ServerPrompts, withoutRequest } from '../approvals/server-prompts.js';
import { findFileWork } from '../ingest/file-work.js';
import type { Ingest } from '../ingest/index.js';
import { LARGE_CALL_BYTES, strangerOf } from '../ingest/large-calls.js';
import { type ReadCall, readPayload } from '../ingest/read-payload.js';
import { parseLine } from '../ingest/spools.js';
import type { PartDefinition } from '../session/live-session.js';
import type { PausePointId } from '../session/pause-points.js';
import type { Reconciler } from '../session/reconciler.js';
import type { Sessions } from '../session/sessions.js';
import { respondAfterWait, WAIT_HEADER, writeProcessing } from './waits.js';

/** One record per line: calls that a hook command has already reduced to their capture level. */
const RECORDS_TYPE = 'application/x-ndjson';
/** Sent with new calls, but not with deliveries from a spool. */
const IDEMPOTENCY_KEY_HEADER = 'idempotency-key';
/** The hook's parent process, if it runs on this machine. */
const PARENT_HEADER = 'aep-parent';
const MAX_REPORTS = 256;

export interface HookRouteDeps {
  readonly limits: BatchLimits;
  readonly agents: readonly Agent[];
  readonly ingest: Ingest;
  readonly approvals: Approvals;
  readonly sessions: Sessions;
  readonly serverPrompts: PartDefinition<ServerPrompts>;
  readonly reconciler: Pick<Reconciler, 'needsProcess' | 'setPaths'>;
}

interface HookRequest {
  readonly c: Context;
  readonly adapter: HookAdapter;
  readonly principal: Principal;
}

/** Stores the body of a request. Returns its Events, or the whole response. */
type TakeBody = (request: HookRequest, bytes: Uint8Array) => Promise<StoredCall | Response>;

/** Creates the handler of `POST /hooks/{agent}`. */
export function hookRoute(deps: HookRouteDeps): RouteHandler {
  const { limits, approvals, sessions, serverPrompts, reconciler } = deps;
  const { hookIngest, spools, largeCalls, stats } = deps.ingest;
  const adapters = deps.ingest.adapters.byAgent;
  const agents = new Map(deps.agents.map((agent) => [agent.adapter.agent, agent]));
  const { maxBodyBytes, maxLines: maxRecords } = limits;
  const bodies = bodyReader({ maxBodyBytes });
  const turns = new FairQueue();
  /** By idempotency key, so that a retried call waits for the original check. */
  const reports = new BoundedMap<Promise<void>>(MAX_REPORTS);

  /** Any local user can send without a key, and must not receive what the owner types. */
  const findDeadline = ({ agent }: HookAdapter, caller: Principal, waitMs: number) =>
    caller.authenticated ? approvals.deadline(agent, waitMs, caller) : undefined;

  /** Finds the agent's process through the hook's, which exits as soon as we respond. */
  const withProcess = async (record: HookRecord, request: HookRequest): Promise<HookRecord> => {
    const parent = request.c.req.header(PARENT_HEADER);
    const { isHook = false } = request.principal;
    if (parent === undefined || !isHook || !reconciler.needsProcess(record)) return record;
    return defined({ ...record, process: await findAgentProcess(parent) });
  };

  /** Builds the response to a call that isn't waiting for a decision. */
  const accept = (body: object, place: PausePointId, principal: Principal): Response => {
    const response = json(body, 202);
    const { expectsJson = false } = agents.get(place.agent)?.hookSettings ?? {};
    if (expectsJson) response.headers.set(EXPECTS_JSON_HEADER, '1');
    if (
      principal.isHook === true &&
      sessions.get(place)?.pausePoints?.isArmed(place.hook) === true
    ) {
      response.headers.set(TICKET_HEADER, formatTicket(place));
    }
    return response;
  };

  /** Only the owner's hooks have a server and a transcript on this machine. */
  const takeOver = async (record: HookRecord, hint: Hint, { isHook }: Principal) =>
    isHook === true && (await sessions.get(record)?.part(serverPrompts).takeOver(hint)) === true;

  /** Runs before we respond, so that a guardrail can still hold this call. */
  const reportWork = async (record: HookRecord, read: ReadCall, payload: unknown) => {
    const definition = payload === undefined ? undefined : agents.get(record.agent)?.adapter;
    const work = definition ? findFileWork(definition.describe(payload).events) : read.work;
    if (work === undefined) return;
    const { key } = record;
    const report = reports.get(key ?? '') ?? sessions.get(record)?.onFileWork(work, read.folder);
    if (key !== undefined && report !== undefined) reports.set(key, report);
    await report;
  };

  const takePayload: TakeBody = async (request, bytes) => {
    const { c, principal } = request;
    const hooksOf = request.adapter.agent;
    const isLarge = bytes.length > LARGE_CALL_BYTES;
    const payload = isLarge ? undefined : decodeOrReject(() => parsePayload(bytes));
    const adapter = adapters.get((await findCaller(hooksOf, payload)) ?? '');
    if (adapter === undefined) return { events: [] };
    // Spooled calls are older, so store them first.
    await spools.flush();

    // A large call hasn't been parsed yet, so it might be a request.
    const mayWait = isLarge || adapter.terminalPrompt(payload) !== undefined;
    const waitMs = Number(c.req.header(WAIT_HEADER));
    const deadline = mayWait ? findDeadline(adapter, principal, waitMs) : undefined;

    const options = {
      idempotencyKey: c.req.header(IDEMPOTENCY_KEY_HEADER),
      hooksOf,
      stranger: strangerOf(principal),
      ceiling: readCeiling(c),
      isWaiting: deadline !== undefined,
      expiresAt: deadline,
    };
    const read = isLarge
      ? await largeCalls.read({ agent: adapter.agent, bytes, options }, principal)
      : readPayload(adapter, payload, options);
    if (read === undefined) return { events: [] };
    const hint = { hook: read.record.hook, payload, isHeld: deadline !== undefined };
    const isTakenOver = mayWait && (await takeOver(read.record, hint, principal));
    const record = await withProcess(
      isTakenOver ? withoutRequest(read.record) : read.record,
      request,
    );

    const taken: StoredCall =
      deadline === undefined || isTakenOver
        ? { events: await hookIngest.take(record, { principal, via: 'adapter' }) }
        : await approvals.take(record, deadline, principal);
    // These paths are read with the owner's permissions, so no other sender may choose them.
    if (principal.isHook === true) {
      reconciler.setPaths(record, read);
      await reportWork(record, read, payload);
    }
    if (taken.pending !== undefined) return taken;
    return accept({ accepted: taken.events.length }, record, principal);
  };

  const takeRecords: TakeBody = async ({ c, adapter, principal }, bytes) => {
    const text = decodeOrReject(() => new TextDecoder('utf-8', { fatal: true }).decode(bytes));
    const lines = text.split('\n');
    if (lines.at(-1) === '') lines.pop();
    if (lines.length > maxRecords) {
      throw new RouteError(413, 'too-large', `a request has at most ${maxRecords} records`);
    }
    if (ignoreErrors(() => countJsonValues(text, { maxDepth: Infinity })) === undefined) {
      throw new RouteError(413, 'too-large', `a request has at most ${MAX_JSON_VALUES} values`);
    }
    const records = lines.map(parseLine);
    // A new call must not overtake older ones in a spool.
    if (c.req.header(IDEMPOTENCY_KEY_HEADER) !== undefined) await spools.flush();

    const waitMs = Number(c.req.header(WAIT_HEADER));
    if (waitMs > 0 && records.length === 1) {
      const deadline = findDeadline(adapter, principal, waitMs);
      // The record already advertises that aepkit can answer it, so it can't be stored as an
      // ordinary call.
      if (deadline === undefined) {
        throw new RouteError(
          412,
          'not-held',
          `this call cannot wait here; send it without ${WAIT_HEADER}`,
        );
      }
      return approvals.take(await hookIngest.parse(records[0], principal), deadline, principal);
    }

    const { events, known, rejected } = await hookIngest.takeAll(records, {
      principal,
      via: 'adapter',
    });
    const errors = rejected.map(({ index, error }) => ({
      line: index + 1,
      error: error.code,
      detail: error.message,
    }));
    const body = { accepted: events.length, known, refused: errors };
    return accept(body, readPlace(records.at(-1)), principal);
  };

  const readAndTake = (request: HookRequest, takeBody: TakeBody): ReturnType<TakeBody> => {
    /** Distinguishes read errors from storage errors. */
    let isBodyRead = false;
    const taken = bodies.take(request.c, request.principal, (bytes) => {
      isBodyRead = true;
      return turns.run(request.principal, () => takeBody(request, bytes));
    });
    return taken.catch((error: unknown) => {
      if (isUnreadable(error)) stats.onUnreadable(request.adapter.agent, error.message);
      throw !isBodyRead && error instanceof RouteError ? toBodyError(error) : error;
    });
  };

  return async (c, principal) => {
    const adapter = adapters.get(c.req.param('agent') ?? '');
    if (adapter === undefined) {
      throw new RouteError(
        404,
        'unknown-agent',
        'this agent is unknown. GET /api/agents lists the agents',
      );
    }

    const type = c.req.header('content-type')?.split(';', 1)[0]?.trim().toLowerCase();
    if (type === TICKET_TYPE || type === LISTEN_TYPE) {
      const request = { c, principal, agent: adapter.agent, type };
      return respondAfterWait(request, sessions);
    }
    // Any web page can post text and forms cross-origin, but not these two types.
    if (type !== RECORDS_TYPE && type !== 'application/json') {
      throw new RouteError(
        415,
        'unsupported-media-type',
        `the body is a hook payload in application/json, or records in ${RECORDS_TYPE}`,
        { connection: 'close' },
      );
    }

    const takeBody = type === RECORDS_TYPE ? takeRecords : takePayload;
    // Wait for the decision afterwards, once the body no longer counts toward the byte budget.
    const taken = await readAndTake({ c, adapter, principal }, takeBody);
    if (taken instanceof Response) return taken;

    const accepted = taken.events.length;
    if (taken.pending === undefined) return json({ accepted }, 202);
    const { outcome, decision } = await waitForDecision(c, taken.pending);
    return json({ accepted, held: outcome, decision }, 200);
  };
}

/** An unknown level counts as `none`, so that a typo never stores more than intended. */
function readCeiling(c: Context): Capture | undefined {
  const level = c.req.header('aep-capture');
  return level === undefined || isCapture(level) ? level : 'none';
}

function readPlace(record: unknown): PausePointId {
  const read = (name: string): string => ownString(record, name) ?? '';
  return { agent: read('agent'), session: read('session'), hook: read('hook') };
}

/** An aborted upload doesn't count, because the hook command spools that call. */
function isUnreadable(error: unknown): error is Error {
  if (error instanceof AdapterError) return true;
  return (
    error instanceof RouteError && error.status === 400 && error.members.code !== 'body-aborted'
  );
}

function decodeOrReject<T>(decode: () => T): T {
  const value = ignoreErrors(decode);
  if (value === undefined) {
    throw new RouteError(400, 'invalid-payload', 'the body is not JSON in UTF-8');
  }
  return value;
}

/** Adapts the error for a partly read body, closing the connection rather than draining it. */
function toBodyError({ status, code, message, headers, members }: RouteError): RouteError {
  const closing = {
    connection: 'close',
    ...headers,
    ...(status === 503 ? { 'retry-after': '1' } : {}),
  };
  return new RouteError(
    status,
    code === 'invalid-event' ? 'invalid-payload' : code,
    message,
    closing,
    members.code === 'body-aborted' ? members : {},
  );
}

/** Waits for the decision on a permission prompt, or until the hook command is gone. */
function waitForDecision(
  c: Context,
  { result, abandon }: PendingApproval,
): Promise<ApprovalResult> {
  addAbortListener(c.req.raw.signal, abandon);
  writeProcessing(c);
  return result;
}
