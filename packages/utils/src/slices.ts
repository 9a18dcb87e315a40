import { setImmediate } from 'node:timers/promises';

/** Time after which other work can run, in milliseconds. */
const SLICE_MS = 2;

/** Lets requests be served during long work. */
export class Slices {
  #start = performance.now();

  /** Pauses if the work has used up its time. Call it before each small step. */
  async next(): Promise<void> {
    if (performance.now() - this.#start < SLICE_MS) return;
    await setImmediate();
    this.#start = performance.now();
  }
}
