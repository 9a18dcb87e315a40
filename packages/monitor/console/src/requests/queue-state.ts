// Tracks the requests on screen and their order. An answered request briefly keeps its place.
import { QUIET_AFTER_MS } from '@aepkit/model/activity';
import { ownString } from '@aepkit/utils';
import { signal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';

import {
  minute,
  openRequests,
  sentRequests,
  type SessionRequest,
  settledRequests,
} from '../data/live.js';
import { api, type Payload } from '../data/source.js';
import { currentUrl, navigate } from '../lib/route.js';
import { randomId } from '../lib/utils.js';
import { describeResult } from './wording.js';

/** How long an answered card shows its result. */
const RESULT_MS = 2000;

/** A request's place in the queue. */
export interface Slot {
  readonly key: string;
  /** The request as it was while still open, so that answering doesn't change its card. */
  readonly request: SessionRequest;
  /** The outcome to display, or undefined while the request is open. */
  readonly result: string | undefined;
  /** Whether the request is open or was just answered. After that, its card collapses to a row. */
  readonly isActive: boolean;
}

interface Entry {
  readonly key: string;
  readonly request: SessionRequest;
  /** When the request was answered and when the agent confirmed it, by the browser's clock. */
  readonly answeredAt?: number;
  readonly settledAt?: number;
}

/** The requests that this page has answered, so that it never answers one twice. */
const answeredIds = new Set<string>();
/** The monitor scopes idempotency keys to a request and decision, so one per page is enough. */
const IDEMPOTENCY_KEY = randomId();

function getRequestId({ sessionId, event }: SessionRequest): string {
  return `${sessionId} ${event}`;
}

/** Sends at most one decision per request. If it rejects, the request can be answered again. */
export async function decide(request: SessionRequest, decision: Payload): Promise<void> {
  const id = getRequestId(request);
  if (answeredIds.has(id)) return;
  answeredIds.add(id);
  try {
    const input = { sessionId: request.sessionId, event: request.event, body: { decision } };
    const headers = { 'idempotency-key': IDEMPOTENCY_KEY };
    await api.call('POST /api/sessions/{sessionId}/requests/{event}/decision', input, { headers });
  } catch (error) {
    answeredIds.delete(id);
    throw error;
  }
}

/** Returns the queue, oldest first, optionally limited to one session. */
export function useSlots(sessionId?: number): Slot[] {
  const isInScope = (each: SessionRequest): boolean =>
    sessionId === undefined || each.sessionId === sessionId;
  const open = openRequests.value.filter(isInScope);
  // Drop old unconfirmed decisions, or an unresponsive agent would clutter the list forever.
  const unconfirmed = sentRequests.value.filter(
    (each) => isInScope(each) && minute.value - (each.settledAt ?? 0) < QUIET_AFTER_MS,
  );

  const entries = useRef<readonly Entry[]>([]);
  entries.current = updateEntries(entries.current, open, unconfirmed);

  // Re-render when the next result expires.
  const [, rerender] = useState({});
  const isFresh = (time: number | undefined): boolean => Date.now() - (time ?? 0) < RESULT_MS;
  const times = entries.current.flatMap(({ answeredAt, settledAt }) => [answeredAt, settledAt]);
  const oldestResultAt = Math.min(...times.filter(isFresh).map(Number));
  useEffect(() => {
    if (oldestResultAt === Infinity) return undefined;
    const timer = setTimeout(() => rerender({}), oldestResultAt + RESULT_MS - Date.now() + 1);
    return () => clearTimeout(timer);
  }, [oldestResultAt]);

  return entries.current.map(({ key, request, answeredAt }) => {
    if (answeredAt === undefined) return { key, request, result: undefined, isActive: true };
    const id = getRequestId(request);
    const finalRequest = [...unconfirmed, ...settledRequests.value].find(
      (each) => getRequestId(each) === id,
    );
    const result = describeResult(finalRequest, answeredIds.has(id));
    return { key, request, result, isActive: isFresh(answeredAt) };
  });
}

/** Keeps existing entries in order, and appends new ones. */
function updateEntries(
  previousEntries: readonly Entry[],
  open: readonly SessionRequest[],
  unconfirmed: readonly SessionRequest[],
): Entry[] {
  const time = Date.now();
  const newRequests = new Map(open.map((each) => [getRequestId(each), each]));
  const newSentRequests = new Map(unconfirmed.map((each) => [getRequestId(each), each]));
  const previousIds = new Set(previousEntries.map(({ request }) => getRequestId(request)));
  // When a request times out, the monitor replaces it with a copy, which inherits its slot.
  const findReplacement = ({ sessionId, event }: SessionRequest): SessionRequest | undefined =>
    [...newRequests.values()].find(
      (each) =>
        each.sessionId === sessionId &&
        ownString(each.payload, 'replaces') === event &&
        !previousIds.has(getRequestId(each)),
    );

  const entries = previousEntries.flatMap((entry): Entry | [] => {
    const { key, answeredAt = time, settledAt = time } = entry;
    const id = getRequestId(entry.request);
    const isSent = newSentRequests.delete(id);
    const request = newRequests.get(id) ?? findReplacement(entry.request);
    if (request !== undefined) {
      newRequests.delete(getRequestId(request));
      return { key, request };
    }
    if (isSent) return { key, request: entry.request, answeredAt };
    return time - settledAt < RESULT_MS ? { ...entry, answeredAt, settledAt } : [];
  });
  for (const [key, request] of newRequests) entries.push({ key, request });
  for (const [key, request] of newSentRequests) {
    if (!newRequests.has(key)) entries.push({ key, request, answeredAt: 0 });
  }
  return entries;
}

/** Set to focus the oldest request on Now. The card resets it once it has focus. */
export const shouldFocusOldest = signal(false);

export function focusOldest(): void {
  if (openRequests.value.length === 0) return;
  if (currentUrl.value.pathname !== '/') navigate('./');
  shouldFocusOldest.value = true;
}
