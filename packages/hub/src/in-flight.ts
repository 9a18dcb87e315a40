import { Wakeup } from '@aepkit/utils';

/** Counts unfinished work, so that a shutdown can wait for it. */
export class InFlight {
  readonly #tasks = new Set<symbol>();
  readonly #finished = new Wakeup();

  get isIdle(): boolean {
    return this.#tasks.size === 0;
  }

  /** Returns the function that ends the task. Calling it again has no effect. */
  add(): () => void {
    const task = Symbol();
    this.#tasks.add(task);
    return () => {
      if (this.#tasks.delete(task) && this.isIdle) this.#finished.wake();
    };
  }

  idle(): Promise<void> {
    return this.isIdle ? Promise.resolve() : this.#finished.wait();
  }
}
