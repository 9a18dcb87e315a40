import { Wakeup } from '@aepkit/envelope/internal';

/** Lets everything that is already queued run: microtasks, I/O callbacks and immediates of this tick. */
export function tick(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

/** A log that tests can wait for. */
export interface WatchedLog {
  readonly log: Readonly<Record<'info' | 'warn' | 'error' | 'debug', (info: object, message: string) => void>>;
  /** All messages except those of `debug`, with their data. */
  readonly messages: readonly (readonly [message: string, info: Readonly<Record<string, unknown>>])[];
  /** Settles when a message like this was logged that often. Returns the data of the last one. */
  until(message: RegExp, times?: number): Promise<Readonly<Record<string, unknown>>>;
}

/** Creates a {@link WatchedLog}. */
export function watchLog(): WatchedLog {
  const messages: [string, Readonly<Record<string, unknown>>][] = [];
  const changed = new Wakeup();
  const write = (info: object, message: string): void => {
    messages.push([message, info as Readonly<Record<string, unknown>>]);
    changed.wake();
  };
  return {
    log: { info: write, warn: write, error: write, debug: () => undefined },
    messages,
    async until(message, times = 1) {
      for (;;) {
        const found = messages.filter(([text]) => message.test(text))[times - 1];
        if (found !== undefined) return found[1];
        await changed.wait();
      }
    },
  };
}
