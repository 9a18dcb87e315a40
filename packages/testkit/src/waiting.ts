import { Wakeup } from '@aepkit/envelope/internal';

/** A clock and timers that move only when a test says so. */
export interface ManualClock {
  /** Milliseconds since the epoch of this clock. */
  now(): number;
  setTimeout(callback: () => void, delayMs: number): number;
  clearTimeout(id: number | undefined): void;
  /** Moves time and runs what falls due, earliest first; microtasks run in between. */
  advance(ms: number): Promise<void>;
  /** Timers that wait. A test that closes everything asserts 0. */
  pending(): number;
}

/** Makes a {@link ManualClock}. */
export function manualClock(startMs: number = Date.UTC(2026, 0, 1)): ManualClock {
  let now = startMs;
  let nextId = 1;
  const timers = new Map<number | undefined, { readonly due: number; readonly run: () => void }>();
  const earliest = (limit: number) => [...timers].filter(([, { due }]) => due <= limit).sort(([, a], [, b]) => a.due - b.due)[0];
  return {
    now: () => now,
    setTimeout(run, delayMs) {
      timers.set(nextId, { due: now + Math.max(0, delayMs), run });
      return nextId++;
    },
    clearTimeout: (id) => void timers.delete(id),
    pending: () => timers.size,
    async advance(ms) {
      const target = now + ms;
      await turn();
      for (let next = earliest(target); next !== undefined; next = earliest(target)) {
        const [id, timer] = next;
        now = Math.max(now, timer.due);
        timers.delete(id);
        timer.run();
        await turn();
      }
      now = target;
    },
  };
}

/** Lets everything that is already queued run: microtasks, I/O callbacks and immediates of this turn. */
export function turn(): Promise<void> {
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
