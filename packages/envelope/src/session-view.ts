import type { AepEvent } from './event.js';
import { dedupeKey } from './keys.js';
import { comparePositions, positionOf } from './position.js';
import { timeMs } from './time.js';

/**
 * Sorts the Events of one session as every consumer should show them (AEP-0001 §5.2, §7.2).
 *
 * Drops duplicates of a `(source, id)` and keeps the first. Numbered Events are sorted by `(epoch, seq)`, then by arrival. An Event without a
 * position (a command, `attention.routed`) comes after the Event that is its `cause`, and before those that it caused. Between these limits its
 * `time` decides, then arrival.
 *
 * Pass the Events of one `(source, session)`, and commands that address the session.
 *
 * @example
 * ```ts
 * for (const event of sessionView(received)) show(event);
 * ```
 */
export function sessionView(events: Iterable<AepEvent>): AepEvent[] {
  const sequenced: AepEvent[] = [];
  const foreign: AepEvent[] = [];
  const seen = new Set<string>();
  for (const event of events) {
    const key = dedupeKey(event);
    if (seen.has(key)) continue;
    seen.add(key);
    if (positionOf(event) === undefined) foreign.push(event);
    else sequenced.push(event);
  }
  sequenced.sort((a, b) => comparePositions(positionOf(a) ?? START, positionOf(b) ?? START));
  return foreign.length === 0 ? sequenced : insertForeign(sequenced, foreign);
}

const START = { epoch: 0, seq: 0 };

/** Inserts each foreign Event, which has no position, between the numbered ones. Gap `n` is before the numbered Event `n`. */
function insertForeign(sequenced: readonly AepEvent[], foreign: readonly AepEvent[]): AepEvent[] {
  const indexOf = new Map<string, number>();
  const firstEffect = new Map<string, number>();
  for (const [index, { id, cause }] of sequenced.entries()) {
    if (!indexOf.has(id)) indexOf.set(id, index);
    if (cause !== undefined && !firstEffect.has(cause)) firstEffect.set(cause, index);
  }
  const times = sequenced.map(({ time }) => timeMs(time));
  const gaps: AepEvent[][] = Array.from({ length: sequenced.length + 1 }, () => []);
  const gapOf = new Map<string, number>();
  for (const event of inCausalOrder(foreign)) {
    const { id, cause } = event;
    const causeAt = cause === undefined ? undefined : indexOf.get(cause);
    const lowest = causeAt === undefined ? (cause === undefined ? 0 : (gapOf.get(cause) ?? 0)) : causeAt + 1;
    const highest = Math.max(lowest, firstEffect.get(id) ?? sequenced.length);
    const time = timeMs(event.time);
    let gap = lowest;
    while (gap < highest && (times[gap] ?? Infinity) <= time) gap += 1;
    gapOf.set(id, gap);
    gaps[gap]?.push(event);
  }
  return gaps.flatMap((gap, index) => {
    const next = sequenced[index];
    return next === undefined ? gap : [...gap, next];
  });
}

/** Sorts by time, then by arrival, but each Event after the foreign Event that is its cause. */
function inCausalOrder(foreign: readonly AepEvent[]): AepEvent[] {
  const byTime = foreign.map((event) => ({ event, time: timeMs(event.time) })).sort((a, b) => a.time - b.time);
  const byId = new Map(byTime.map(({ event }) => [event.id, event]));
  const ordered = new Set<AepEvent>();
  for (const { event } of byTime) {
    // Causes come first. A chain of causes that forms a loop ends where it started.
    const chain = new Set<AepEvent>();
    for (let link: AepEvent | undefined = event; link !== undefined && !ordered.has(link) && !chain.has(link); ) {
      chain.add(link);
      link = link.cause === undefined ? undefined : byId.get(link.cause);
    }
    for (const link of [...chain].reverse()) ordered.add(link);
  }
  return [...ordered];
}
