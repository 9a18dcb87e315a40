// Works out which turns the user undid, as with `/rewind` or `/undo`.
import { type VendorData, vendorEvent } from '@aepkit/model/activity/vendor-events';

import type { HookEvent } from './hook-event.js';

const MAX_STARTS = 1000;
/** A hook can report a prompt this much earlier than the transcript does. */
const HOOK_LEAD_MS = 2000;

/** The period in which the undone turns started, in milliseconds since 1970. */
export type Rewind = VendorData['session.rewound'];

/** Returns `x.{agent}.session.rewound`. */
export function rewindEvent(agent: string, rewind: Rewind): HookEvent {
  return vendorEvent(agent, 'session.rewound', rewind);
}

/**
 * Tracks when the last 1,000 surviving turns started, in milliseconds since 1970. The rewind
 * methods return undefined if there's nothing to undo.
 */
export class TurnStarts {
  readonly #starts: { readonly key: string; readonly time: number }[] = [];

  /** @param key the id that a rewind would use for this turn */
  add(time: number, key = ''): void {
    if (this.#starts.push({ key, time }) > MAX_STARTS) this.#starts.shift();
  }

  /** Undoes a turn and everything after it. */
  rewindTo(key: string | undefined, time: number): Rewind | undefined {
    const index = this.#starts.findIndex((start) => start.key === key);
    return this.#truncate(index, time);
  }

  /** Undoes the last `count` turns. */
  rewindLast(count: number, time: number): Rewind | undefined {
    return this.#truncate(Math.max(0, this.#starts.length - count), time);
  }

  /**
   * Adds a prompt from a tree-structured transcript, undoing any earlier prompt with the same
   * parent.
   *
   * @param parent the parent line's id, or null for the root. Any other value is ignored
   */
  branch(parent: unknown, time: number): Rewind | undefined {
    if (typeof parent !== 'string' && parent !== null) return undefined;
    // Agents repeat old lines when they resume a session.
    if (time <= (this.#starts.at(-1)?.time ?? 0)) return undefined;
    const rewind = this.rewindTo(`after ${parent}`, time);
    this.add(time, `after ${parent}`);
    return rewind;
  }

  #truncate(index: number, time: number): Rewind | undefined {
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
