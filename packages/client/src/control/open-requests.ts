import {
  type AepEvent,
  captureOf,
  comparePositions,
  dedupeKey,
  positionOf,
  type WireEvent,
} from '@aepkit/envelope';
import { canonicalJson, captureRank, isWireEvent } from '@aepkit/envelope/internal';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { BoundedMap, own, ownString } from '@aepkit/utils';

/** The Event types that open and close requests. */
export const REQUEST_TYPES: readonly string[] = [
  'attention.requested',
  'attention.answered',
  'attention.resolved',
  'attention.timeout',
  'control.accepted',
  'session.ended',
];

/** Applies separately to open requests and to their endings, which can arrive first. */
const MAX_REQUESTS = 10_000;

/**
 * Tracks the open requests (permission prompts and questions) in a stream of Events.
 *
 * An answer closes its request even if it arrives first, while `session.ended` only closes those
 * already seen. A request also closes at its `expires_at`, or with a `control.accepted` that names
 * it as its subject, as in `@aepkit/model/activity`. Only a request's own session and source can
 * close it, so that other senders can't hide it.
 *
 * It remembers 10,000 requests. Don't answer one if {@link OpenRequests.isDisputed} returns true
 * for it.
 */
export class OpenRequests {
  readonly #open = new BoundedMap<WireEvent>(MAX_REQUESTS);
  readonly #endEvents = new BoundedMap<AepEvent>(MAX_REQUESTS);
  /** The latest request's key for each id, used to detect collisions. */
  readonly #keys = new BoundedMap<string>(MAX_REQUESTS);
  readonly #disputedIds = new BoundedMap<true>(MAX_REQUESTS);

  /** Takes the next Event, with or without its JSON. It ignores all but {@link REQUEST_TYPES}. */
  push(next: AepEvent | WireEvent): void {
    const wire = isWireEvent(next) ? next : { event: next, json: JSON.stringify(next) };
    const { event } = wire;
    if (event.type === 'attention.requested') {
      // `idle_prompt` only means that the agent is waiting for its next prompt.
      if (event.subject !== 'idle_prompt') this.#add(wire);
    } else if (event.type === 'session.ended') {
      this.#endSession(event);
    } else if (event.subject !== undefined && REQUEST_TYPES.includes(event.type)) {
      this.#end(requestKey({ ...event, id: event.subject }), event);
    }
  }

  /** Returns the open requests, oldest first. */
  list(): readonly WireEvent[] {
    return this.listUnended().filter(({ event }) => !hasExpired(event));
  }

  /** Includes the requests that have only expired by this machine's clock. @internal */
  listUnended(): readonly WireEvent[] {
    return [...this.#open.values()].sort(
      (a, b) => Date.parse(a.event.time) - Date.parse(b.event.time),
    );
  }

  /** Returns whether the request is open. */
  has(request: AepEvent): boolean {
    return this.#open.has(requestKey(request)) && !hasExpired(request);
  }

  /** Returns the latest Event that ended the request. An expired one may have none. */
  endOf(request: AepEvent): AepEvent | undefined {
    return this.#endEvents.get(requestKey(request));
  }

  /**
   * Returns whether a different request has the same id. Answers only name the id, so an attacker
   * could show a harmless request to get approval for a dangerous one.
   */
  isDisputed({ id }: AepEvent): boolean {
    return this.#disputedIds.has(id);
  }

  #add(wire: WireEvent): void {
    const { event } = wire;
    const key = requestKey(event);
    const existing = this.#open.get(key);
    const isFromElsewhere = (this.#keys.get(event.id) ?? key) !== key;
    if (isFromElsewhere || (existing !== undefined && !isSameRequest(existing, wire))) {
      this.#disputedIds.set(event.id, true);
    }
    this.#keys.set(event.id, key);

    const hasMoreContent =
      existing === undefined ||
      captureRank(captureOf(event)) > captureRank(captureOf(existing.event));
    if (hasMoreContent && !this.#endEvents.has(key)) this.#open.set(key, wire);
  }

  #endSession(end: AepEvent): void {
    for (const { event: request } of [...this.#open.values()]) {
      if (isBefore(request, end)) this.#end(requestKey(request), end);
    }
  }

  #end(key: string, endEvent: AepEvent): void {
    this.#open.delete(key);
    this.#endEvents.set(key, endEvent);
  }
}

/** Includes the session, since an endpoint verifies who writes to that, but not `source`. */
export function requestKey({ source, session, id }: AepEvent): string {
  return dedupeKey({ source, id: JSON.stringify([session, id]) });
}

function hasExpired({ data }: AepEvent): boolean {
  return Date.parse(ownString(data, 'expires_at') ?? '') <= Date.now();
}

/** Whether `request` precedes `end` in the same source and session. */
function isBefore(request: AepEvent, end: AepEvent): boolean {
  const from = positionOf(request);
  const to = positionOf(end);
  if (from === undefined || to === undefined) return false;
  return (
    request.source === end.source && from.session === to.session && comparePositions(from, to) < 0
  );
}

/**
 * Returns whether two Events with the same source and id are really the same request, allowing for
 * content that a relay removed. This detects an attacker who reuses an id with different text.
 */
export function isSameRequest(a: WireEvent, b: WireEvent): boolean {
  if (a.json === b.json) return true;
  const levelA = captureOf(a.event);
  const levelB = captureOf(b.event);
  const level = captureRank(levelA) < captureRank(levelB) ? levelA : levelB;
  const contentOf = (wire: WireEvent): string => serializeContent(gateTrusted(wire, level).event);
  return contentOf(a) === contentOf(b);
}

/** Returns everything that the user sees of a request. */
function serializeContent({ session, run, agent, subject, data }: AepEvent): string {
  return canonicalJson([session ?? null, run ?? null, agent, subject ?? null, data ?? null]);
}

/** Whether a command can answer a request, or undefined if it doesn't say (AEP-0008). */
export function isAnswerable(event: AepEvent): boolean | undefined {
  const via = own(event.data, 'respond_via');
  return Array.isArray(via) ? via.includes('control') : undefined;
}

/** The command type that answers a request. */
export const RESPOND = 'control.attention.respond';

/** Whether an Event is a request that a command may answer. Without `data`, assumes that it may. */
export function acceptsRespond({ event: { type, data } }: WireEvent): boolean {
  return (
    type === 'attention.requested' &&
    (data === undefined ||
      (Array.isArray(data.respond_via) && data.respond_via.includes('control')))
  );
}
