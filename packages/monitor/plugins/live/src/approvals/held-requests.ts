// A wait for a decision lives in memory, but its request is in the history. These functions find
// the request again: for a hook command that reconnects, after a restart, and if its answer is
// lost.
import { hash } from 'node:crypto';

import { CONFIRM_WITHIN_MS } from '@aepkit/activity';
import {
  type HookAdapter,
  type HookRecord,
  isEventOfCall,
  type Observation,
} from '@aepkit/adapter-kit';
import { acceptsRespond } from '@aepkit/client/control';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { HAS_DETOURS } from '@aepkit/preview';
import { ownString } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';
import { askAfterLostAnswer } from './approval-events.js';

/** After a start, only this many of the latest open requests are checked. */
const MAX_OPEN_REQUESTS = 1000;

/** The queries that find requests. */
export type RequestHistory = Pick<History, 'caughtUp' | 'event' | 'rows' | 'sessions'>;

/** Returns the digest of a call's input. */
export function digestInput(record: HookRecord): string {
  return hash('sha256', JSON.stringify(record.preview ?? readPrompt(record) ?? null));
}

/**
 * Returns whether a call asks what a stored request does. After a restart, it can still contain a
 * secret that the request has lost, since the collector no longer remembers it.
 */
export function fitsRequest(record: HookRecord, request: AepEvent): boolean {
  // A link has appeared since, and notifications that offer Allow don't show it.
  if (record.preview?.detours !== undefined && request.data?.[HAS_DETOURS] !== true) return false;
  const text = readPrompt(record);
  const stored = ownString(request.data, 'prompt') ?? '';
  const [start = '', ...others] = stored.split('[REDACTED:secret]');
  const end = others.pop();
  if (end === undefined || text?.startsWith(start) !== true) return text === stored;

  let offset = start.length;
  for (const part of others) {
    const found = text.indexOf(part, offset);
    if (found === -1) return false;
    offset = found + part.length;
  }
  return text.slice(offset).endsWith(end);
}

/** Returns undefined if the call makes no request. */
function readPrompt({ events }: HookRecord): string | undefined {
  const asked = events.find(({ type }) => type === 'attention.requested');
  return asked && (ownString(asked.data, 'prompt') ?? '');
}

/**
 * Returns a record whose request names the collector at which it waits. A central collector also
 * stores the requests of others, and must leave those alone.
 */
export function markAsHeld(record: HookRecord, instance: string): HookRecord {
  const events = record.events.map((event) =>
    event.type === 'attention.requested' && event.data !== undefined
      ? { ...event, data: { ...event.data, held_by: instance } }
      : event,
  );
  return { ...record, events };
}

/** Returns the request of a call that was stored before, if a command can still answer it. */
export async function findRequestOfCall(
  history: RequestHistory,
  adapter: HookAdapter,
  record: HookRecord,
): Promise<WireEvent | undefined> {
  const first = adapter.identify(record);
  if (first === undefined) return undefined;
  const request = adapter.requests(record.session).find(({ id }) => isEventOfCall(id, first.id));
  if (request === undefined || request.sent !== undefined) return undefined;

  const stored = await history.event(first.source, request.id);
  return stored !== undefined && acceptsRespond(stored) ? stored : undefined;
}

/**
 * Returns the Events that open a request again, if its agent still shows the dialog long after the
 * answer was sent. With several requests, nothing says which one the dialog is for.
 */
export async function reopenIfAnswerIsLost(
  history: Pick<History, 'event' | 'sessions'>,
  adapter: HookAdapter,
  { session, state, since }: Observation & { readonly session: string },
): Promise<readonly WireEvent[]> {
  const [request, ...others] = adapter.requests(session);
  if (state !== 'waiting' || request?.sent === undefined || others.length > 0) return [];
  if (since > request.sent.time || Date.now() - request.sent.time < CONFIRM_WITHIN_MS) return [];

  const stored = await readRequest(history, { agent: adapter.agent, session }, request.id);
  return stored === undefined ? [] : askAfterLostAnswer(adapter, stored.event);
}

/** Yields the requests of a session that a command could still answer. */
export async function* readOpenRequests(
  history: RequestHistory,
  adapter: HookAdapter,
  session: string,
): AsyncGenerator<AepEvent> {
  for (const { id, sent } of adapter.requests(session)) {
    if (sent !== undefined) continue;
    const stored = await readRequest(history, { agent: adapter.agent, session }, id);
    if (stored !== undefined && acceptsRespond(stored)) yield stored.event;
  }
}

/** Yields the session of each open request that has waited at this collector. */
export async function* findHoldingSessions(
  history: RequestHistory,
  instance: string,
): AsyncGenerator<SessionName> {
  await history.caughtUp('recent');
  const query = { outcomes: ['open'], order: 'descending', limit: MAX_OPEN_REQUESTS } as const;
  for (const { sessionId, event, respondVia } of await history.rows('requests', query)) {
    if (respondVia !== 'control') continue;
    const [summary] = await history.sessions({ sessionId });
    if (summary === undefined) continue;
    const stored = await history.event(summary.source, event);
    if (stored?.event.data?.held_by === instance) yield summary;
  }
}

async function readRequest(
  history: Pick<History, 'event' | 'sessions'>,
  { agent, session }: SessionName,
  id: string,
): Promise<WireEvent | undefined> {
  for (const summary of await history.sessions({ session })) {
    const stored = summary.agent === agent ? await history.event(summary.source, id) : undefined;
    if (stored !== undefined) return stored;
  }
  return undefined;
}
