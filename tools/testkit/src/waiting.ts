import { setImmediate } from 'node:timers/promises';
import { inspect } from 'node:util';

import { Wakeup } from '@aepkit/utils';

/** Lets everything run that is already queued: microtasks, I/O callbacks and immediates. */
export const tick = (): Promise<void> => setImmediate();

/**
 * Lets tests wait for something in a growing output, without timers. Call `wake` after each
 * addition. The timeout of the test limits a wait.
 */
export class Watcher extends Wakeup {
  #finalOutput: string | undefined;

  /**
   * Resolves to the first result of `find` that is not null or undefined. Rejects if the output
   * ends first. `awaited` is only for the error message.
   */
  async until<T>(awaited: unknown, find: () => T): Promise<NonNullable<T>> {
    for (;;) {
      const found = find();
      if (found !== undefined && found !== null) return found;
      if (this.#finalOutput !== undefined) {
        throw new Error(`the output ended without ${inspect(awaited)}:\n${this.#finalOutput}`);
      }
      await this.wait();
    }
  }

  /** Notes that nothing more will come. Waiting tests fail, and show this output. */
  end(output: string): void {
    this.#finalOutput = output;
    this.wake();
  }
}

/** Result of {@link watchLogger}. */
export type WatchedLogger = ReturnType<typeof watchLogger>;

/** Creates a log that tests can wait for. */
export function watchLogger() {
  const messages: [message: string, info: Readonly<Record<string, unknown>>][] = [];
  const watcher = new Watcher();
  const write = (info: object, message: string): void => {
    messages.push([message, { ...info }]);
    watcher.wake();
  };
  return {
    logger: { info: write, warn: write, error: write, debug: () => undefined },
    /** All messages except those of `debug`, with their data. */
    messages,
    /** Waits until `times` messages match. Resolves to the data of the last one. */
    until: (pattern: RegExp, times = 1) =>
      watcher.until(
        pattern,
        () => messages.filter(([message]) => pattern.test(message))[times - 1]?.[1],
      ),
  };
}
