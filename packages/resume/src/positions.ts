import { comparePositions, positionOf, sessionKey, type WireEvent } from '@aepkit/envelope';
import { BoundedMap, resolveLimits } from '@aepkit/envelope/internal';

import { MEMORY_LIMITS, type MemoryOptions, type SavedPosition } from './memory.js';

/** Storage for positions between runs. There is one record per `(source, session)`. A later one replaces it. */
export interface PositionStore {
  /** Called once, at the start of a run. */
  load(): Promise<readonly SavedPosition[]> | readonly SavedPosition[];
  /** Called with the positions that have changed since the last call. Calls never overlap. */
  save(changed: readonly SavedPosition[]): Promise<void> | void;
}

/**
 * Positions of processed Events, for a client with a queue. {@link Memory} has the positions of received Events. Save these instead, so
 * that queued Events are sent again after a restart. Limited: the session that changed longest ago is dropped first.
 */
export class ProcessedPositions {
  readonly #positions: BoundedMap<SavedPosition>;
  readonly #changed = new Map<string, SavedPosition>();

  constructor(options: MemoryOptions = {}) {
    this.#positions = new BoundedMap(resolveLimits(options, MEMORY_LIMITS).maxSessions, { onEvict: (_, key) => void this.#changed.delete(key) });
  }

  /** Continues from the positions that an earlier run saved. */
  restore(saved: readonly SavedPosition[]): void {
    for (const position of saved) this.#positions.set(sessionKey(position), position);
  }

  /** Records that the Event was processed. */
  processed({ event }: WireEvent): void {
    const position = positionOf(event);
    if (position === undefined) return;
    const { session, epoch, seq } = position;
    const saved = { source: event.source, session, epoch, seq };
    const key = sessionKey(saved);
    const known = this.#positions.get(key);
    // Late backfill does not move a position (AEP-0003 §7).
    if (known !== undefined && comparePositions(known, position) >= 0) return;
    this.#changed.set(key, saved);
    this.#positions.set(key, saved);
  }

  /** Returns all positions. */
  list(): SavedPosition[] {
    return [...this.#positions.values()];
  }

  /** Returns the positions that have changed since the last call. */
  takeChanged(): SavedPosition[] {
    const changed = [...this.#changed.values()];
    this.#changed.clear();
    return changed;
  }
}

/** Saves positions, one call at a time. Later changes are part of the next call. */
export interface PositionSaver {
  /** Returns the positions of an earlier run. */
  load(): Promise<readonly SavedPosition[]>;
  /** Starts saving if necessary. Throws the error of an earlier call, once. */
  changed(): void;
  /** Waits until everything is saved. Rejects with an error that was not thrown before. */
  flush(): Promise<void>;
}

/**
 * Creates a {@link PositionSaver}.
 *
 * @param store - Storage of the positions.
 * @param takeChanged - Returns the positions that have changed since its last call, as {@link Memory} and {@link ProcessedPositions} do.
 * @param failed - Creates the error to throw. `cause` is the error of the store.
 */
export function positionSaver(
  store: PositionStore,
  takeChanged: () => readonly SavedPosition[],
  failed: (message: string, cause: unknown) => Error,
): PositionSaver {
  let running: Promise<void> | undefined;
  let failure: Error | undefined;
  let isReported = false;

  const save = async (): Promise<void> => {
    // Wait for all changes of this tick. `running` also has to be set before it can be cleared.
    await Promise.resolve();
    try {
      for (let changed = takeChanged(); changed.length > 0; changed = takeChanged()) await store.save(changed);
    } catch (cause) {
      failure ??= failed('Positions could not be saved.', cause);
    } finally {
      running = undefined;
    }
  };
  const report = (): void => {
    if (failure === undefined || isReported) return;
    isReported = true;
    throw failure;
  };
  return {
    async load() {
      try {
        // The store may be empty, or contain data of another program.
        const saved = ((await store.load()) as unknown) ?? [];
        if (!Array.isArray(saved) || !saved.every(isSaved)) throw new TypeError('The store does not contain positions.');
        return saved;
      } catch (cause) {
        throw failed('Positions could not be loaded.', cause);
      }
    },
    changed() {
      report();
      running ??= save();
    },
    async flush() {
      await running;
      if (failure === undefined) await save();
      report();
    },
  };
}

function isSaved(value: unknown): value is SavedPosition {
  const { source, session, epoch, seq } = (value ?? {}) as Partial<Record<keyof SavedPosition, unknown>>;
  return typeof source === 'string' && typeof session === 'string' && typeof epoch === 'number' && typeof seq === 'number';
}
