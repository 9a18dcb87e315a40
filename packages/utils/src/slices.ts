import { setImmediate } from 'node:timers/promises';

const SLICE_MS = 2;

/** Yields to the event loop during long work, so that requests still get served. */
export class Slices {
  #start = performance.now();

  /** Yields if the work has used up its time slice. Call it before each small step. */
  async next(): Promise<void> {
    if (performance.now() - this.#start < SLICE_MS) return;
    await setImmediate();
    this.#start = performance.now();
  }
}
