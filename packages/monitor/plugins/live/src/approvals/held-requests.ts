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
import { BoundedMap } from '@aepkit/utils';

import { askAfterLostAnswer } from './approval-events.js';

/** After a start, only this many of the latest open requests are checked. */
const MAX_OPEN_REQUESTS = 1000;
/** Requests whose input is remembered. */
const MAX_HELD_INPUTS = 10_000;

/** The queries that find requests. */
export type RequestHistory = Pick<History, 'caughtUp' | 'event' | 'rows' | 'sessions'>;

/** Identifies a request. The id is not enough: any sender can use it in a session of its own. */
export function requestKey({
  session = '',
  id,
}: {
  readonly session?: string | undefined;
  readonly id: string;
}): string {
  return JSON.stringify([session, id]);
}

/**
 * Ties each request to the input of the first call that waits for it. Every reader knows the
 * idempotency key of a call. So while a hook command reconnects, an agent could send a harmless
 * input with that key, and the answer to it would reach the real call.
 */
export class HeldInputs {
  readonly #hashes = new BoundedMap<string>(MAX_HELD_INPUTS);

  /** Returns whether a call may wait for a request. If so, no other input may from now on. */
  admit(request: AepEvent, { events, preview }: HookRecord): boolean {
    const asked = events.find(({ type }) => type === 'attention.requested');
    if (asked === undefined || asked.data?.prompt !== request.data?.prompt) return false;

    const key = requestKey(request);
    const input = hash('sha256', JSON.stringify(preview ?? null));
    if ((this.#hashes.get(key) ?? input) !== input) return false;
    this.#hashes.set(key, input);
    return true;
  }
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

  const summaries = await history.sessions({ session });
  const summary = summaries.find(({ agent }) => agent === adapter.agent);
  const stored = summary && (await history.event(summary.source, request.id));
  return stored === undefined ? [] : askAfterLostAnswer(adapter, stored.event);
}

/**
 * Yields the open requests that have waited at this collector.
 *
 * @param latest time of the latest wanted request, in milliseconds since 1970
 */
export async function* readHeldRequests(
  history: RequestHistory,
  instance: string,
  latest: number,
): AsyncGenerator<AepEvent> {
  await history.caughtUp('rows');
  const rows = await history.rows('requests', {
    outcomes: ['open'],
    until: latest + 1,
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
