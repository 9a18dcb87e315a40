// Which requests are on screen, and in what order. An answered one keeps its place for a moment.
import { QUIET_AFTER_MS } from '@aepkit/activity';
import { ownString } from '@aepkit/utils';
import { signal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';

import { minute, type SessionRequest, openRequests, sent, settled } from '../data/live.js';
import { api, type Payload } from '../data/source.js';
import { address, go } from '../shell/route.js';
import { randomId } from '../ui/format.js';
import { describeResult } from './wording.js';

/** How long an answered card shows its result. */
const RESULT_MS = 2000;

/** The place of one request. */
export interface Slot {
  readonly key: string;
  /** The request as it was last seen waiting, so that an answer doesn't change its card. */
  readonly request: SessionRequest;
  /** Undefined while the request waits. Otherwise, what became of it. */
  readonly result: string | undefined;
  /** Whether it waits, or was answered just now. Afterwards, only its row is left. */
  readonly isActive: boolean;
}

interface Entry {
  readonly key: string;
  readonly request: SessionRequest;
  /** When it stopped waiting, and when the agent confirmed that, by this browser's clock. */
  readonly answeredAt?: number;
  readonly settledAt?: number;
}

/** The requests that this page has answered. A request never gets a second answer from here. */
const ownAnswers = new Set<string>();
/** The collector scopes a key to its request and decision, so a page needs only one. */
const IDEMPOTENCY_KEY = randomId();

function identify({ sessionId, event }: SessionRequest): string {
  return `${sessionId} ${event}`;
}

/** Sends a decision, at most once. Rejects with ApiError, and another can be sent after that. */
export async function decide(request: SessionRequest, decision: Payload): Promise<void> {
  const id = identify(request);
  if (ownAnswers.has(id)) return;
  ownAnswers.add(id);
  try {
    const input = { sessionId: request.sessionId, event: request.event, body: { decision } };
    const headers = { 'idempotency-key': IDEMPOTENCY_KEY };
    await api.call('POST /api/sessions/{sessionId}/requests/{event}/decision', input, { headers });
  } catch (error) {
    ownAnswers.delete(id);
    throw error;
  }
}

/** Returns the requests of all sessions or of one, oldest first. */
export function useSlots(sessionId?: number): Slot[] {
  const isWanted = (each: SessionRequest): boolean =>
    (sessionId ?? each.sessionId) === each.sessionId;
  const waiting = openRequests.value.filter(isWanted);
  // An agent that stays silent must not fill the list with unconfirmed answers for good.
  const unconfirmed = sent.value.filter(
    (each) => isWanted(each) && minute.value - (each.settledAt ?? 0) < QUIET_AFTER_MS,
  );

  const entries = useRef<readonly Entry[]>([]);
  entries.current = updateEntries(entries.current, waiting, unconfirmed);

  const [, render] = useState({});
  const isFresh = (time: number | undefined): boolean => Date.now() - (time ?? 0) < RESULT_MS;
  const times = entries.current.flatMap(({ answeredAt, settledAt }) => [answeredAt, settledAt]);
  const oldestFresh = Math.min(...times.filter(isFresh).map(Number));
  useEffect(() => {
    if (oldestFresh === Infinity) return undefined;
    const timer = setTimeout(() => render({}), oldestFresh + RESULT_MS - Date.now() + 1);
    return () => clearTimeout(timer);
  }, [oldestFresh]);

  return entries.current.map(({ key, request, answeredAt }) => {
    if (answeredAt === undefined) return { key, request, result: undefined, isActive: true };
    const id = identify(request);
    const ended = [...unconfirmed, ...settled.value].find((each) => identify(each) === id);
    const result = describeResult(ended, ownAnswers.has(id));
    return { key, request, result, isActive: isFresh(answeredAt) };
  });
}

/** Known requests keep their order, and new ones follow. */
function updateEntries(
  known: readonly Entry[],
  waiting: readonly SessionRequest[],
  unconfirmed: readonly SessionRequest[],
): Entry[] {
  const time = Date.now();
  const unplaced = new Map(waiting.map((each) => [identify(each), each]));
  const unplacedSent = new Map(unconfirmed.map((each) => [identify(each), each]));
  const knownIds = new Set(known.map(({ request }) => identify(request)));
  // After a deadline, the collector replaces a request with a copy, which takes over its place.
  const findCopy = ({ sessionId, event }: SessionRequest): SessionRequest | undefined =>
    [...unplaced.values()].find(
      (each) =>
        each.sessionId === sessionId &&
        ownString(each.payload, 'replaces') === event &&
        !knownIds.has(identify(each)),
    );

  const entries = known.flatMap((entry): Entry | [] => {
    const { key, answeredAt = time, settledAt = time } = entry;
    const id = identify(entry.request);
    const isSent = unplacedSent.delete(id);
    const request = unplaced.get(id) ?? findCopy(entry.request);
    if (request !== undefined) {
      unplaced.delete(identify(request));
      return { key, request };
    }
    if (isSent) return { key, request: entry.request, answeredAt };
    return time - settledAt < RESULT_MS ? { ...entry, answeredAt, settledAt } : [];
  });
  for (const [key, request] of unplaced) entries.push({ key, request });
  for (const [key, request] of unplacedSent) {
    if (!unplaced.has(key)) entries.push({ key, request, answeredAt: 0 });
  }
  return entries;
}

/** Asks the oldest request on Now to take the focus. That card resets it. */
export const reviewWanted = signal(false);

export function reviewOldest(): void {
  if (openRequests.value.length === 0) return;
  if (address.value.pathname !== '/') go('./');
  reviewWanted.value = true;
}
