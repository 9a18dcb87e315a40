import type { CursorRecord, Uint } from '@aepkit/weida-codec';

/** Tracks the highest reported offset for each requested level (weida §6.7). */
export class Cursor {
  /** Keyed by string, because the same level can be a `number` or a `bigint`. */
  readonly #offsets = new Map<string, Uint>();

  constructor(levels: readonly Uint[]) {
    for (const level of levels) this.#offsets.set(String(level), -1);
  }

  /** Applies a record, or returns false if it's stale or its level wasn't requested. */
  advance({ level, offset }: CursorRecord): boolean {
    const maxOffset = this.#offsets.get(String(level));
    if (maxOffset === undefined || offset <= maxOffset) return false;
    this.#offsets.set(String(level), offset);
    return true;
  }
}
