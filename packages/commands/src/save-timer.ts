const MIN_DELAY_MS = 250;
/** A save replaces all positions, so the delay grows by a millisecond for this many of them. */
const POSITIONS_PER_MS = 10;

/** Saves a reader's positions a moment after they change, so that many changes share one write. */
export class SaveTimer {
  readonly #save: () => Promise<void>;
  #timer: NodeJS.Timeout | undefined;
  #failure: Error | undefined;

  constructor(save: () => Promise<void>) {
    this.#save = save;
  }

  /** Schedules a save, unless one is due already. Throws if an earlier one has failed. */
  schedule(positionCount: number): void {
    if (this.#failure !== undefined) throw this.#failure;
    this.#timer ??= setTimeout(
      () => {
        this.saveNow().catch((error: unknown) => {
          this.#failure = error as Error;
        });
      },
      MIN_DELAY_MS + positionCount / POSITIONS_PER_MS,
    );
  }

  saveNow(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    return this.#save();
  }
}
