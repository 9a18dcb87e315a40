// A hold only lives in memory, but its request is in the history. These functions look the request
// up again when a hook command reconnects, the monitor restarts, or a decision gets lost.
import { hash } from 'node:crypto';

import {
  type HookAdapter,
  type HookRecord,
  isEventOfCall,
  type Observation,
} from '@aepkit/adapters/kit';
import { acceptsRespond } from '@aepkit/client/internal/control';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { CONFIRM_WITHIN_MS } from '@aepkit/model/activity';
import { HAS_DETOURS } from '@aepkit/model/preview';
import { ownString } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';
import { askAfterLostAnswer } from './approval-events.js';

/** At startup, only this many of the most recent open requests are checked. */
const MAX_OPEN_REQUESTS = 1000;

export type RequestHistory = Pick<History, 'caughtUp' | 'event' | 'rows' | 'sessions'>;

export function digestInput(record: HookRecord): string {
  return hash('sha256', JSON.stringify(record.preview ?? readPrompt(record) ?? null));
}

/**
 * Returns whether a call asks for the same thing as a stored request. Redacted parts match
 * anything, because a restarted monitor may no longer recognize the secret in the call.
 */
export function fitsRequest(record: HookRecord, request: AepEvent): boolean {
  // A symlink has appeared since, which the notifications that offer Allow don't mention.
  if (record.preview?.detours !== undefined && request.data?.[HAS_DETOURS] !== true) return false;
  const text = readPrompt(record);
  const stored = ownString(request.data, 'prompt') ?? '';
  const [start = '', ...others] = stored.split('[REDACTED:secret]');
  const end = others.pop();
  if (end === undefined || text?.startsWith(start) !== true) return text === stored;

  let offset = start.length;
  for (const part of others) {
    const index = text.indexOf(part, offset);
    if (index === -1) return false;
    offset = index + part.length;
  }
  return text.slice(offset).endsWith(end);
}

/** Returns undefined if the call makes no request. */
function readPrompt({ events }: HookRecord): string | undefined {
  const request = events.find(({ type }) => type === 'attention.requested');
  return request && (ownString(request.data, 'prompt') ?? '');
}

/**
 * Tags a record's request with the monitor that holds it. A central monitor also stores other
 * monitors' requests, and must leave those alone.
 */
export function markAsHeld(record: HookRecord, instance: string): HookRecord {
  const events = record.events.map((event) =>
    event.type === 'attention.requested' && event.data !== undefined
      ? { ...event, data: { ...event.data, held_by: instance } }
      : event,
  );
  return { ...record, events };
}

/** Returns the request of an already stored call, if a command can still answer it. */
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
 * Reopens a request if the agent is still showing its dialog long after the decision was sent. Does
 * nothing if several requests are open, since the dialog could belong to any of them.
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

/** Yields the session of each open request that this monitor was holding. */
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
