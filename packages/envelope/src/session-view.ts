import type { AepEvent } from './event.js';
import { dedupeKey } from './keys.js';
import { comparePositions, type Position, positionOf } from './position.js';
import { timeMs } from './time.js';

/**
 * Sorts one session's Events into display order (AEP-0001 §5.2, §7.2).
 *
 * Only the first Event with each `(source, id)` is kept. Sequenced Events are sorted by
 * `(epoch, seq)`, then by arrival. An Event without a position (a command or `attention.routed`)
 * goes after its `cause` and, if that leaves room, before the Events it caused, directly or through
 * others without a position. Within those bounds, it's placed by `time`, then by arrival.
 *
 * @param events the Events of one `(source, session)`, plus any commands addressed to it
 *
 * @example
 * ```ts
 * for (const event of sessionView(received)) show(event);
 * ```
 */
export function sessionView(events: Iterable<AepEvent>): AepEvent[] {
  const seen = new Set<string>();
  const positioned: { event: AepEvent; position: Position }[] = [];
  const unnumbered: AepEvent[] = [];
  for (const event of events) {
    const key = dedupeKey(event);
    if (seen.has(key)) continue;
    seen.add(key);
    const position = positionOf(event);
    if (position === undefined) unnumbered.push(event);
    else positioned.push({ event, position });
  }
  positioned.sort((a, b) => comparePositions(a.position, b.position));
  const numbered = positioned.map(({ event }) => event);
  return unnumbered.length === 0 ? numbered : interleave(numbered, inCausalOrder(unnumbered));
}

/**
 * Inserts the Events without a position, which are in causal order, between the numbered ones. Gap
 * `n` is the place before `numbered[n]`.
 */
function interleave(numbered: readonly AepEvent[], unnumbered: readonly AepEvent[]): AepEvent[] {
  /** Maps a numbered Event's id to the first gap that its effects can go in. */
  const gapAfter = new Map<string, number>();
  for (const [index, { id }] of numbered.entries()) {
    if (!gapAfter.has(id)) gapAfter.set(id, index + 1);
  }
  /**
   * Like `gapAfter`, for unnumbered Events. `cause` names no source, so if two sources share an id,
   * the Event placed last counts.
   */
  const gapOfUnnumbered = new Map<string, number>();
  const lastGaps = gapsBeforeEffects(numbered, unnumbered);
  const times = numbered.map(({ time }) => timeMs(time));
  const eventsByGap: AepEvent[][] = Array.from({ length: numbered.length + 1 }, () => []);
  for (const event of unnumbered) {
    const { id, cause } = event;
    const lastGap = lastGaps.get(id) ?? numbered.length;
    const time = timeMs(event.time);
    // Start right after the cause, and move past the numbered Events that aren't later.
    let gap = cause === undefined ? 0 : (gapAfter.get(cause) ?? gapOfUnnumbered.get(cause) ?? 0);
    while (gap < lastGap && (times[gap] ?? Infinity) <= time) gap += 1;
    gapOfUnnumbered.set(id, gap);
    eventsByGap[gap]?.push(event);
  }
  return eventsByGap.flatMap((events, gap) => events.concat(numbered[gap] ?? []));
}

/** Maps an Event's id to the gap before the first numbered Event that it led to. */
function gapsBeforeEffects(
  numbered: readonly AepEvent[],
  unnumbered: readonly AepEvent[],
): Map<string, number> {
  const gaps = new Map<string, number>();
  const limitCause = ({ cause }: AepEvent, gap: number | undefined): void => {
    if (cause === undefined || gap === undefined) return;
    gaps.set(cause, Math.min(gap, gaps.get(cause) ?? gap));
  };
  for (const [index, event] of numbered.entries()) limitCause(event, index);
  // Effects come first, so a limit passes all the way up a chain of causes.
  for (const event of unnumbered.toReversed()) limitCause(event, gaps.get(event.id));
  return gaps;
}

/** Sorts Events by time, then by arrival, but each one after its cause. */
function inCausalOrder(events: readonly AepEvent[]): AepEvent[] {
  const byTime = events
    .map((event) => ({ event, time: timeMs(event.time) }))
    .sort((a, b) => a.time - b.time);
  const byId = new Map(byTime.map(({ event }) => [event.id, event]));
  const ordered = new Set<AepEvent>();
  for (const { event } of byTime) {
    // Iterating a Set also visits the items added along the way, and terminates on a cycle.
    const chain = new Set([event]);
    for (const link of chain) {
      const cause = link.cause === undefined ? undefined : byId.get(link.cause);
      if (cause !== undefined && !ordered.has(cause)) chain.add(cause);
    }
    for (const link of [...chain].reverse()) ordered.add(link);
  }
  return [...ordered];
}
