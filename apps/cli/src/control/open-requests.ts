import { type AepEvent, canonicalJson, captureOf, captureRank, comparePositions, dedupeKey, positionOf, type WireEvent } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/envelope/internal';
import { gate } from '@aepkit/taxonomy';

/** Events that open and close requests. */
export const REQUEST_TYPES: readonly string[] = ['attention.requested', 'attention.answered', 'attention.resolved', 'attention.timeout', 'session.ended'];

/** Maximum number of open questions, and of remembered ends. An end can arrive before its question. */
const MAX_REQUESTS = 10_000;

/**
 * Finds the open questions in a stream of Events, in any order. Only the source of a question can close it. Otherwise any emitter could hide it.
 */
export class OpenRequests {
  readonly #open = new BoundedMap<WireEvent>(MAX_REQUESTS);
  readonly #ended = new BoundedMap<AepEvent>(MAX_REQUESTS);
  /** Source of each id. */
  readonly #sources = new BoundedMap<string>(MAX_REQUESTS);
  readonly #disputedIds = new BoundedMap<true>(MAX_REQUESTS);

  push(wire: WireEvent): void {
    const { event } = wire;
    if (event.type === 'attention.requested') this.#add(wire);
    else if (event.type === 'session.ended') {
      for (const { event: request } of [...this.#open.values()]) if (isBefore(request, event)) this.#end(dedupeKey(request), event);
    } else if (event.subject !== undefined && REQUEST_TYPES.includes(event.type)) this.#end(dedupeKey({ source: event.source, id: event.subject }), event);
  }

  /** Returns the open questions, oldest first. */
  list(): readonly WireEvent[] {
    return [...this.#open.values()].sort((one, other) => Date.parse(one.event.time) - Date.parse(other.event.time));
  }

  has(request: AepEvent): boolean {
    return this.#open.has(dedupeKey(request));
  }

  /** Returns the Event that ended the question. */
  endOf(request: AepEvent): AepEvent | undefined {
    return this.#ended.get(dedupeKey(request));
  }

  /**
   * Returns whether another question has the same id. An answer names only the id, so an attacker could show a harmless question and get the
   * answer for a dangerous one.
   */
  isDisputed({ id }: AepEvent): boolean {
    return this.#disputedIds.has(id);
  }

  #add(wire: WireEvent): void {
    const { event } = wire;
    const key = dedupeKey(event);
    const known = this.#open.get(key);
    const hasOtherSource = (this.#sources.get(event.id) ?? event.source) !== event.source;
    if (hasOtherSource || (known !== undefined && !isSameRequest(known, wire))) this.#disputedIds.set(event.id, true);
    this.#sources.set(event.id, event.source);
    const isFuller = known === undefined || captureRank(captureOf(event)) > captureRank(captureOf(known.event));
    if (isFuller && !this.#ended.has(key)) this.#open.set(key, wire);
  }

  #end(key: string, by: AepEvent): void {
    this.#open.delete(key);
    this.#ended.set(key, by);
  }
}

function isBefore(request: AepEvent, end: AepEvent): boolean {
  const [from, to] = [positionOf(request), positionOf(end)];
  if (from === undefined || to === undefined) return false;
  return request.source === end.source && from.session === to.session && comparePositions(from, to) < 0;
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
