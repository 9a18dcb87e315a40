import { type AepEvent, canonicalJson, captureOf, captureRank, comparePositions, dedupeKey, positionOf, type WireEvent } from '@aepkit/envelope';
import { gate } from '@aepkit/taxonomy';

/** Events that open and close requests. */
export const REQUEST_TYPES: readonly string[] = ['attention.requested', 'attention.answered', 'attention.resolved', 'attention.timeout', 'session.ended'];

/** Maximum number of open questions, and of remembered ends. An end can arrive before its question. */
const MAX_REQUESTS = 10_000;

/**
 * Finds the open questions in a stream of Events, in any order. Only the source of a question can close it. Otherwise any emitter could hide it.
 */
export interface OpenRequests {
  push(wire: WireEvent): void;
  /** Oldest first. */
  list(): readonly WireEvent[];
  has(request: AepEvent): boolean;
  /** Returns the Event that ended the question. */
  endOf(request: AepEvent): AepEvent | undefined;
  /**
   * Returns whether another question has the same id. An answer names only the id, so an attacker could show a harmless question and get the
   * answer for a dangerous one.
   */
  isDisputed(request: AepEvent): boolean;
}

/** Creates {@link OpenRequests}. */
export function createOpenRequests(): OpenRequests {
  const open = new Map<string, WireEvent>();
  const ended = new Map<string, AepEvent>();
  const askers = new Map<string, Set<string>>();
  /** Questions that arrived with two different contents. */
  const contradicted = new Map<string, true>();

  const end = (key: string, by: AepEvent): void => {
    open.delete(key);
    ended.set(key, by);
    bound(ended);
  };

  const ask = (wire: WireEvent): void => {
    const { event } = wire;
    const key = dedupeKey(event);
    const sources = askers.get(event.id) ?? new Set();
    if (sources.size < 2) askers.set(event.id, sources.add(event.source));
    bound(askers);
    const known = open.get(key);
    if (known !== undefined && !isSameRequest(known, wire)) {
      contradicted.set(key, true);
      bound(contradicted);
    }
    if (ended.has(key) || (known !== undefined && captureRank(captureOf(known.event)) >= captureRank(captureOf(event)))) return;
    open.set(key, wire);
    bound(open);
  };

  return {
    push(wire) {
      const { event } = wire;
      if (event.type === 'attention.requested') ask(wire);
      else if (event.type === 'session.ended') {
        for (const [key, { event: request }] of open) if (isBefore(request, event)) end(key, event);
      } else if (event.subject !== undefined && REQUEST_TYPES.includes(event.type)) end(dedupeKey({ source: event.source, id: event.subject }), event);
    },
    list: () => [...open.values()].sort((one, other) => Date.parse(one.event.time) - Date.parse(other.event.time)),
    has: (request) => open.has(dedupeKey(request)),
    endOf: (request) => ended.get(dedupeKey(request)),
    isDisputed: (request) => (askers.get(request.id)?.size ?? 0) > 1 || contradicted.has(dedupeKey(request)),
  };
}

function isBefore(request: AepEvent, end: AepEvent): boolean {
  const [from, to] = [positionOf(request), positionOf(end)];
  if (from === undefined || to === undefined) return false;
  return request.source === end.source && from.session === to.session && comparePositions(from, to) < 0;
}

function bound(map: Map<string, unknown>): void {
  for (const key of map.keys()) {
    if (map.size <= MAX_REQUESTS) return;
    map.delete(key);
  }
}

/**
 * Returns whether two Events with the same source and id are the same question. A relay may have removed content from one of them. An attacker
 * could send another text under the same id, and get the answer to the real question.
 */
export function isSameRequest(one: WireEvent, other: WireEvent): boolean {
  if (one.json === other.json) return true;
  const level = captureOf(captureRank(captureOf(one.event)) < captureRank(captureOf(other.event)) ? one.event : other.event);
  return contentOf(gate(one, level).event) === contentOf(gate(other, level).event);
}

/** Returns everything that the user sees of a question. */
function contentOf({ session, run, agent, subject, data }: AepEvent): string {
  return canonicalJson([session ?? null, run ?? null, agent, subject ?? null, data ?? null]);
}
