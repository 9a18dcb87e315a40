import {
  comparePositions,
  dedupeKey,
  positionOf,
  sessionKey,
  type WireEvent,
} from '@aepkit/envelope';
import { isCursor } from '@aepkit/envelope/wire';
import { BoundedMap, isObject, resolveLimits } from '@aepkit/utils';

import { ClientError } from '../errors.js';
import { MEMORY_LIMITS, type MemoryOptions, type SavedPosition } from './memory.js';

/**
 * Storage for positions across restarts. There is one record per `(source, session)`. A later one
 * replaces it.
 */
export interface PositionStore {
  /** Called once, at the start of a subscription. */
  load(): Promise<readonly SavedPosition[]> | readonly SavedPosition[];
  /** Called with the positions that have changed since the last call. Calls never overlap. */
  save(changed: readonly SavedPosition[]): Promise<void> | void;
  /**
   * Returns the last cursor that `saveCursor` got. With these two, a restart gets exactly what it
   * has missed, including new sessions. A cursor is only good for the filter that it came with.
   */
  loadCursor?(): Promise<string | undefined> | string | undefined;
  /** Called with an opaque text as Events are processed, and never during `save`. */
  saveCursor?(cursor: string): Promise<void> | void;
}

/** Where a reader is in the log. It's saved as its two parts, separated by a space. */
export interface Bookmark {
  /** Empty if there is none. */
  readonly cursor: string;
  /** Cursors come only now and then. This names the last Event that was processed since. */
  readonly lastKey?: string | undefined;
}

/**
 * Positions of processed Events, for a client with a queue. {@link Memory} has the positions of
 * received Events. Only processed ones are saved, so that queued Events are sent again after a
 * restart. Above `maxSessions`, the session that changed longest ago is dropped.
 */
export class ProcessedPositions {
  readonly #positions: BoundedMap<SavedPosition>;
  readonly #changed = new Map<string, SavedPosition>();
  readonly #store: PositionStore | undefined;
  bookmark: Bookmark = { cursor: '' };
  #unsavedCursor: string | undefined;
  #saving: Promise<void> | undefined;
  /** The error of the store. After it, nothing more is saved. */
  #failure: Error | undefined;

  constructor(options: MemoryOptions & { readonly positions?: PositionStore }) {
    const { maxSessions } = resolveLimits(options, MEMORY_LIMITS);
    this.#positions = new BoundedMap(maxSessions, {
      onEvict: (_, key) => this.#changed.delete(key),
    });
    this.#store = options.positions;
  }

  /** Returns the positions that an earlier subscription saved, and continues from them. */
  async load(): Promise<readonly SavedPosition[]> {
    try {
      // The store may be empty, or contain data of another program.
      const saved: unknown = (await this.#store?.load()) ?? [];
      if (!Array.isArray(saved) || !saved.every(isSaved)) {
        throw new TypeError('load must return a list of saved positions');
      }
      for (const position of saved) this.#positions.set(sessionKey(position), position);
      const text = (await this.#store?.loadCursor?.()) ?? '';
      const [, cursor, lastKey] = /^(\S*)(?: (.+))?$/s.exec(text) ?? [];
      if (isCursor(cursor)) this.bookmark = { cursor, lastKey };
      return saved;
    } catch (cause) {
      throw new ClientError('store-failed', 'cannot load positions. Repair or empty their store', {
        cause,
      });
    }
  }

  /**
   * Records that the Event was processed, and starts to save its position. Throws if an earlier one
   * could not be saved.
   */
  processed({ event }: WireEvent, { isRepeat = false }: { isRepeat?: boolean } = {}): void {
    if (this.#failure !== undefined) throw this.#failure;
    const { cursor } = this.bookmark;
    if (cursor !== '' && event.session !== undefined && !isRepeat) {
      this.reached({ cursor, lastKey: dedupeKey(event) });
    }
    const position = positionOf(event);
    if (position === undefined) return;
    const { session, epoch, seq } = position;
    const saved = { source: event.source, session, epoch, seq };
    const key = sessionKey(saved);
    const known = this.#positions.get(key);
    // An older Event that arrives late does not move a position back (AEP-0003 §7).
    if (known !== undefined && comparePositions(known, position) >= 0) return;
    this.#changed.set(key, saved);
    this.#positions.set(key, saved);
    if (this.#store !== undefined) this.#saving ??= this.#save(this.#store);
  }

  /** Starts to save a bookmark. All Events before it have been processed. */
  reached({ cursor, lastKey }: Bookmark): void {
    if (this.#store === undefined || this.#failure !== undefined) return;
    this.bookmark = { cursor, lastKey };
    this.#unsavedCursor = cursor === '' || lastKey === undefined ? cursor : `${cursor} ${lastKey}`;
    this.#saving ??= this.#save(this.#store);
  }

  /** Returns all positions. */
  list(): SavedPosition[] {
    return [...this.#positions.values()];
  }

  /** Waits until everything is saved. Rejects if the store has failed. */
  async flush(): Promise<void> {
    await this.#saving;
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Makes one call at a time. Changes during a call are part of the next one. */
  async #save(store: PositionStore): Promise<void> {
    // Wait for all changes of this tick. This also lets the caller assign `#saving` first, even if
    // `store.save` throws immediately and the last line clears it.
    await Promise.resolve();
    try {
      while (this.#changed.size > 0 || this.#unsavedCursor !== undefined) {
        const cursor = this.#unsavedCursor;
        this.#unsavedCursor = undefined;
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

function isSaved(value: unknown): value is SavedPosition {
  if (!isObject(value)) return false;
  const { source, session, epoch, seq } = value;
  return (
    typeof source === 'string' &&
    typeof session === 'string' &&
    typeof epoch === 'number' &&
    typeof seq === 'number'
  );
}
