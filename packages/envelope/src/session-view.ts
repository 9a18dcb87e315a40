import type { AepEvent } from './event.js';
import { dedupeKey } from './keys.js';
import { epochOf, positionOf } from './position.js';
import { timeMs } from './time.js';

/**
 * Sorts one session's Events into display order (AEP-0001 §5.2, §7.2).
 *
 * Only the first Event with each `(source, id)` is kept. Sequenced Events are sorted by
 * `(epoch, seq)`, then by arrival. An Event without a position (a command or `attention.routed`)
 * goes after its `cause` and before the Events it caused. Within those bounds, it's placed by
 * `time`, then by arrival.
 *
 * @param events the Events of one `(source, session)`, plus any commands addressed to it
 *
 * @example
 * ```ts
 * for (const event of sessionView(received)) show(event);
 * ```
 */
export function sessionView(events: Iterable<AepEvent>): AepEvent[] {
  const unique = new Map<string, AepEvent>();
  for (const event of events) {
    if (!unique.has(dedupeKey(event))) unique.set(dedupeKey(event), event);
  }
  const all = [...unique.values()];
  const numbered = all.filter((event) => positionOf(event) !== undefined);
  const unnumbered = all.filter((event) => positionOf(event) === undefined);
  numbered.sort((a, b) => epochOf(a) - epochOf(b) || Number(a.seq) - Number(b.seq));
  return unnumbered.length === 0 ? numbered : interleave(numbered, unnumbered);
}

/**
 * Inserts the Events without a position between the numbered ones. Gap `n` is the place before
 * `numbered[n]`.
 */
function interleave(numbered: readonly AepEvent[], unnumbered: readonly AepEvent[]): AepEvent[] {
  /** Maps a numbered Event's id to the first gap that its effects can go in. */
  const gapAfter = new Map<string | undefined, number>();
  /** Maps an Event's id to the gap before its first numbered effect. */
  const gapBeforeEffects = new Map<string | undefined, number>();
  for (const [index, { id, cause }] of numbered.entries()) {
    if (!gapAfter.has(id)) gapAfter.set(id, index + 1);
    if (!gapBeforeEffects.has(cause)) gapBeforeEffects.set(cause, index);
  }
  const times = numbered.map(({ time }) => timeMs(time));
  const gaps: AepEvent[][] = Array.from({ length: numbered.length + 1 }, () => []);
  /**
   * Like `gapAfter`, for unnumbered Events. `cause` names no source, so if two sources share an id,
   * the Event placed last counts.
   */
  const gapOfUnnumbered = new Map<string | undefined, number>();
  for (const event of inCausalOrder(unnumbered)) {
    const lastGap = gapBeforeEffects.get(event.id) ?? numbered.length;
    const time = timeMs(event.time);
    let gap = gapAfter.get(event.cause) ?? gapOfUnnumbered.get(event.cause) ?? 0;
    while (gap < lastGap && (times[gap] ?? Infinity) <= time) gap += 1;
    gapOfUnnumbered.set(event.id, gap);
    gaps[gap]?.push(event);
  }
  return gaps.flatMap((gap, index) => gap.concat(numbered[index] ?? []));
}

/** Sorts Events by time, then by arrival, but each one after its cause. */
function inCausalOrder(events: readonly AepEvent[]): AepEvent[] {
  const byTime = events
    .map((event) => ({ event, time: timeMs(event.time) }))
    .sort((a, b) => a.time - b.time);
  const byId = new Map<string | undefined, AepEvent>(byTime.map(({ event }) => [event.id, event]));
  const ordered = new Set<AepEvent>();
  for (const { event } of byTime) {
    // Iterating a Set also visits the items added along the way, and terminates on a cycle.
    const chain = new Set([event]);
    for (const link of chain) {
      const cause = byId.get(link.cause);
      if (cause !== undefined && !ordered.has(cause)) chain.add(cause);
    }
    for (const link of [...chain].reverse()) ordered.add(link);
  }
  return [...ordered];
}
