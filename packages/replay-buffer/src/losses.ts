/** Beyond this many losses, the oldest is forgotten. */
export const MAX_LOSSES = 1000;

/** The offsets of a log's latest losses. */
export class Losses {
  readonly #offsets: number[];

  /** @param offsets what {@link list} returned earlier */
  constructor(offsets: readonly number[] = []) {
    this.#offsets = [...offsets];
  }

  /** Adds a loss, unless one at this offset or later is known. */
  add(offset: number): void {
    if (offset <= (this.#offsets.at(-1) ?? 0)) return;
    if (this.#offsets.push(offset) > MAX_LOSSES) this.#offsets.shift();
  }

  /**
   * Returns the offset of the first loss after `offset`, or `offset` itself if that loss may have
   * been forgotten.
   */
  find(offset: number): number | undefined {
    const index = this.#offsets.findIndex((loss) => loss > offset);
    return index === 0 && this.#offsets.length === MAX_LOSSES ? offset : this.#offsets[index];
  }

  /** Whether all the offsets in `(after, upTo]` are losses, rather than Events that are gone. */
  fill(after: number, upTo: number): boolean {
    const index = this.#offsets.indexOf(after + 1);
    return upTo <= after || (index >= 0 && this.#offsets[index + upTo - after - 1] === upTo);
  }

  /** Returns the offsets in ascending order. */
  list(): readonly number[] {
    return this.#offsets;
  }
}
