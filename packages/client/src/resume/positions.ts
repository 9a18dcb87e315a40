import {
  comparePositions,
  dedupeKey,
  positionOf,
  sessionKey,
  type WireEvent,
} from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';
import { isObject, resolveLimits } from '@aepkit/utils';

import { ClientError } from '../errors.js';
import { advance, type Bookmark, formatBookmark, parseBookmark } from './bookmark.js';
import { MEMORY_LIMITS, type MemoryOptions, type SavedPosition } from './memory.js';
import { PairMap } from './pair-map.js';

/**
 * Persists positions across restarts. Keep only the latest record per `(source, session)`.
 *
 * Saving happens in the background, and the loop waits for the last save before it ends. After a
 * crash, the Events since the last save come again, which can be thousands during a replay. To
 * rewrite a whole file, save `subscription.positions()`, which has the last 10,000 sessions.
 */
export interface PositionStore {
  /** Called once, at the start of a subscription. */
  load(): Promise<readonly SavedPosition[]> | readonly SavedPosition[];
  /** Called with the positions that have changed since the last call. Calls never overlap. */
  save(changed: readonly SavedPosition[]): Promise<void> | void;
  /**
   * Returns the last saved cursor. With this and `saveCursor`, a restart receives exactly what it
   * missed, including new sessions. Without them, `from: 'all'` repeats every Event once there are
   * more than `maxSessions` sessions. A cursor is only valid for the filter and prefix that it
   * came with.
   *
   * If none is saved yet, `since:UNIX_MILLISECONDS` lets `from: 'all'` skip what arrived before
   * that time. Earlier Events may still come (spec/aepkit-cursor.md §5).
   */
  loadCursor?(): Promise<string | undefined> | string | undefined;
  /** Called with an opaque string as Events are processed, but never during `save`. */
  saveCursor?(cursor: string): Promise<void> | void;
}

/**
 * Tracks and saves the positions of processed Events, whereas `Memory` tracks received ones. That
 * way, Events still in the queue are redelivered after a restart. Beyond `maxSessions`, the least
 * recently updated session is evicted.
 */
export class ProcessedPositions {
  readonly #positions: PairMap<SavedPosition>;
  readonly #changed = new Map<string, SavedPosition>();
  readonly #store: PositionStore | undefined;
  bookmark: Bookmark = { cursor: '' };
  #isBookmarkSaved = true;
  #saving: Promise<void> | undefined;
  /** Once the store has failed, nothing more is saved. */
  #failure: Error | undefined;

  constructor(options: MemoryOptions & { readonly positions?: PositionStore | undefined }) {
    const { maxSessions } = resolveLimits(options, MEMORY_LIMITS);
    this.#positions = new PairMap(maxSessions, {
      onEvict: (position) => this.#changed.delete(sessionKey(position)),
    });
    const store: Partial<PositionStore> | undefined = options.positions;
    if (store !== undefined && !(store.load && store.save)) {
      throw new TypeError('positions must have load and save. To start at a position, use from');
    }
    this.#store = options.positions;
  }

  /** Returns the positions that an earlier subscription saved, and continues from them. */
  async load(): Promise<readonly SavedPosition[]> {
    try {
      // The store may be empty, or hold another program's data.
      const saved: unknown = (await this.#store?.load()) ?? [];
      if (!Array.isArray(saved) || !saved.every(isSavedPosition)) {
        throw new TypeError('load must return a list of saved positions');
      }
      for (const position of saved) this.#positions.set(position.session, position);
      this.bookmark = parseBookmark((await this.#store?.loadCursor?.()) ?? '');
      return saved;
    } catch (cause) {
      throw new ClientError('store-failed', 'cannot load positions. Repair or empty their store', {
        cause,
      });
    }
  }

  /** Saves an Event's position in the background. Throws if an earlier save failed. */
  processed(wire: WireEvent, { isRepeat = false }: { isRepeat?: boolean } = {}): void {
    if (this.#failure !== undefined) throw this.#failure;
    const event = attributesOf(wire);
    if (this.bookmark.cursor !== '' && event.session !== undefined && !isRepeat) {
      this.#mark(advance(this.bookmark, dedupeKey(event)));
    }
    const position = positionOf(event);
    if (position === undefined) return;
    const { session, epoch, seq } = position;
    const saved = { source: event.source, session, epoch, seq };
    const previous = this.#positions.get(saved.source, session);
    // An older Event that arrives late does not move a position back (AEP-0003 §7).
    if (previous !== undefined && comparePositions(previous, position) >= 0) return;
    this.#positions.set(session, saved);
    if (this.#store === undefined) return;
    this.#changed.set(sessionKey(saved), saved);
    this.#saving ??= this.#save(this.#store);
  }

  /** Saves a cursor in the background. All earlier Events must have been processed. */
  reached({ cursor, lastKey }: Bookmark): void {
    const digests = lastKey === this.bookmark.lastKey ? this.bookmark.digests : undefined;
    this.#mark({ cursor, lastKey, digests });
  }

  list(): SavedPosition[] {
    return [...this.#positions.values()];
  }

  /** Waits until everything is saved. Rejects if the store has failed. */
  async flush(): Promise<void> {
    await this.#saving;
    if (this.#failure !== undefined) throw this.#failure;
  }

  #mark(bookmark: Bookmark): void {
    if (this.#store === undefined || this.#failure !== undefined) return;
    this.bookmark = bookmark;
    this.#isBookmarkSaved = false;
    this.#saving ??= this.#save(this.#store);
  }

  /** Saves serially, batching any changes made in the meantime. */
  async #save(store: PositionStore): Promise<void> {
    // Wait for all changes of this tick. This also lets the caller assign `#saving` first, even if
    // `store.save` throws immediately and the last line clears it.
    await Promise.resolve();
    try {
      while (this.#changed.size > 0 || !this.#isBookmarkSaved) {
        const cursor = this.#isBookmarkSaved ? undefined : formatBookmark(this.bookmark);
        this.#isBookmarkSaved = true;
        const changed = [...this.#changed.values()];
        this.#changed.clear();
        if (changed.length > 0) await store.save(changed);
        if (cursor !== undefined) await store.saveCursor?.(cursor);
      }
    } catch (cause) {
      this.#failure = new ClientError(
        'store-failed',
        'cannot save positions. Check their store, and subscribe again',
        { cause },
      );
    }
    this.#saving = undefined;
  }
}

function isSavedPosition(value: unknown): value is SavedPosition {
  if (!isObject(value)) return false;
  const { source, session, epoch, seq } = value;
  return (
    typeof source === 'string' &&
    typeof session === 'string' &&
    typeof epoch === 'number' &&
    typeof seq === 'number'
  );
}
