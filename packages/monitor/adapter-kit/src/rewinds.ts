// Works out which turns a person has taken back, as with `/rewind` or `/undo`.
import { type VendorData, vendorEvent } from '@aepkit/activity/vendor-events';

import type { HookEvent } from './hook-event.js';

const MAX_STARTS = 1000;
/** A hook can report a prompt this much earlier than the transcript does, in milliseconds. */
const HOOK_LEAD_MS = 2000;

/** The period in which the turns started that were taken back, in milliseconds since 1970. */
export type Rewind = VendorData['session.rewound'];

/** Returns `x.{agent}.session.rewound`. */
export function rewindEvent(agent: string, rewind: Rewind): HookEvent {
  return vendorEvent(agent, 'session.rewound', rewind);
}

/**
 * The starts of the latest 1,000 turns that still stand. Times are in milliseconds since 1970. Each
 * method that takes turns back returns undefined if there are none.
 */
export class TurnStarts {
  readonly #starts: { readonly key: string; readonly time: number }[] = [];

  /** @param key what a rewind would call the turn */
  add(time: number, key = ''): void {
    if (this.#starts.push({ key, time }) > MAX_STARTS) this.#starts.shift();
  }

  /** Takes back a turn and all after it. */
  takeBack(key: string | undefined, time: number): Rewind | undefined {
    return this.#cut(
      this.#starts.findIndex((start) => start.key === key),
      time,
    );
  }

  /** Takes back the latest turns. */
  takeBackLast(count: number, time: number): Rewind | undefined {
    return this.#cut(Math.max(0, this.#starts.length - count), time);
  }

  /**
   * Adds a prompt of a transcript whose lines form a tree. It takes back an earlier prompt with the
   * same parent.
   *
   * @param parent id of the line before it, or null for the root. Any other value is ignored
   */
  branch(parent: unknown, time: number): Rewind | undefined {
    if (typeof parent !== 'string' && parent !== null) return undefined;
    // Agents write old lines again when they resume a session.
    if (time <= (this.#starts.at(-1)?.time ?? 0)) return undefined;
    const rewind = this.takeBack(`after ${parent}`, time);
    this.add(time, `after ${parent}`);
    return rewind;
  }

  #cut(index: number, time: number): Rewind | undefined {
    const first = this.#starts[index];
    if (first === undefined) return undefined;
    const rewind = { since: this.#justBefore(first.time), until: this.#justBefore(time) };
    this.#starts.length = index;
    return rewind;
  }

  #justBefore(time: number): number {
    const previous = this.#starts.findLast((start) => start.time < time)?.time ?? 0;
    return time - Math.min(HOOK_LEAD_MS, Math.floor((time - previous) / 2));
  }
}
