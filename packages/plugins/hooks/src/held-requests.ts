// A wait for a decision lives in memory, but its request is in the history. These functions find
// the request again: for a hook command that reconnects, after a restart, and if its answer is
// lost.
import { CONFIRM_WITHIN_MS } from '@aepkit/activity';
import {
  type HookAdapter,
  type HookRecord,
  isEventOfCall,
  type Observation,
} from '@aepkit/adapter-kit';
import { acceptsRespond } from '@aepkit/control';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';

import { askAfterLostAnswer } from './approval-events.js';

/** After a start, only this many of the latest open requests are checked. */
const MAX_OPEN_REQUESTS = 1000;

/** The queries that find requests. */
export type RequestHistory = Pick<History, 'caughtUp' | 'event' | 'rows' | 'sessions'>;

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

  const summaries = await history.sessions({ session });
  const summary = summaries.find(({ agent }) => agent === adapter.agent);
  const stored = summary && (await history.event(summary.source, request.id));
  return stored === undefined ? [] : askAfterLostAnswer(adapter, stored.event);
}

/** Yields the open requests that have waited at this collector. */
export async function* readHeldRequests(
  history: RequestHistory,
  instance: string,
): AsyncGenerator<AepEvent> {
  await history.caughtUp('rows');
  const rows = await history.rows('requests', {
    outcomes: ['open'],
    order: 'descending',
    limit: MAX_OPEN_REQUESTS,
  });
  for (const { sessionId, event, respondVia } of rows) {
    if (respondVia !== 'control') continue;
    const [summary] = await history.sessions({ sessionId });
    const stored = summary && (await history.event(summary.source, event));
    if (stored?.event.data?.held_by === instance) yield stored.event;
  }
}
