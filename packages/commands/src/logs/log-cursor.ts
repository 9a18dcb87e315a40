import type { FollowItem, JsonlFollower, JsonlPosition } from '@aepkit/binding-jsonl/follow';
import { isJsonlPosition } from '@aepkit/binding-jsonl/internal';
import { isObject, serial } from '@aepkit/utils';

import { SaveTimer } from '../save-timer.js';

export type Follower = AsyncIterable<FollowItem> & Pick<JsonlFollower, 'position'>;

/** Positions keyed by log path, relative to the followed folder. */
export type LogPositions = Readonly<Record<string, JsonlPosition>>;

/** Persists how far each log has been read. */
export interface LogPositionStore {
  /** Returns the positions to resume from. */
  load(): LogPositions | Promise<LogPositions>;
  /** Replaces the stored positions. Calls never overlap. */
  save(positions: LogPositions): Promise<void>;
}

/** Validates positions that were loaded from JSON. */
export function isLogPositions(value: unknown): value is LogPositions {
  return isObject(value) && Object.values(value).every(isJsonlPosition);
}

/** Tracks how far the caller has read in each log, and saves the positions periodically. */
export class LogCursor {
  readonly positions: Map<string, JsonlPosition>;
  readonly #store: LogPositionStore | undefined;
  readonly #enqueue = serial();
  readonly #timer = new SaveTimer(() => this.#save());
  /**
   * Copies the position of the open log to `positions`. That is slower than reading a line, so only
   * `save` calls it.
   */
  #recordPosition: (() => void) | undefined;

  /** Without a store, the positions are only in memory. */
  constructor(positions: LogPositions, store: LogPositionStore | undefined) {
    this.positions = new Map(Object.entries(positions));
    this.#store = store;
  }

  /**
   * Yields a log's items. An item only counts as read once the caller asks for the next one or
   * stops iterating. Rethrows the error if a background save has failed.
   */
  async *track(log: string, follower: Follower): AsyncGenerator<FollowItem> {
    const recordPosition = (): void => {
      const position = follower.position();
      if (position !== undefined) this.positions.set(log, position);
    };
    try {
      for await (const item of follower) {
        // The follower is already past this item, so a save must not take its position yet.
        this.#recordPosition = undefined;
        yield item;
        this.#recordPosition = recordPosition;
        this.#timer.schedule(this.positions.size);
      }
    } finally {
      this.#recordPosition = undefined;
      recordPosition();
    }
  }

  save(): Promise<void> {
    return this.#timer.saveNow();
  }

  async #save(): Promise<void> {
    this.#recordPosition?.();

    const store = this.#store;
    if (store === undefined || this.positions.size === 0) return;
    await this.#enqueue(() => store.save(Object.fromEntries(this.positions)));
  }
}
