// Helpers for tasks that wait: queues, order, deadlines and timers.

/**
 * A first-in, first-out queue. Its `shift` takes constant time on average. `shift` of a long array
 * does not.
 */
export class Fifo<T> {
  #newer: T[] = [];
  /** The oldest items, in reverse order. */
  #older: T[] = [];

  get length(): number {
    return this.#newer.length + this.#older.length;
  }

  /** The oldest item. */
  get first(): T | undefined {
    return this.#older.at(-1) ?? this.#newer[0];
  }

  push(item: T): void {
    this.#newer.push(item);
  }

  /** Removes and returns the oldest item. */
  shift(): T | undefined {
    if (this.#older.length === 0) [this.#older, this.#newer] = [this.#newer.reverse(), this.#older];
    return this.#older.pop();
  }
}

/** Lets tasks wait until another task wakes them. */
export class Wakeup {
  #next: PromiseWithResolvers<void> | undefined;

  /** Resolves at the next call of `wake`. */
  wait(): Promise<void> {
    this.#next ??= Promise.withResolvers();
    return this.#next.promise;
  }

  wake(): void {
    this.#next?.resolve();
    this.#next = undefined;
  }
}

/**
 * Returns a function that runs tasks one after the other. A task that fails does not stop later
 * ones.
 */
export function serial(): <T>(task: () => T | Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    // Do not keep the result, which may be large.
    last = result.then(
      () => undefined,
      () => undefined,
    );
    return result;
  };
}

/**
 * Returns a function that runs `task`. If `task` is running, the next run waits for its end.
 * Callers share a run that has not started yet.
 *
 * @param inOrder result of {@link serial}, if other tasks must not run at the same time either
 */
export function coalesced<T>(
  task: () => Promise<T>,
  inOrder: ReturnType<typeof serial> = serial(),
): () => Promise<T> {
  let next: Promise<T> | undefined;
  const start = (): Promise<T> => {
    next = undefined;
    return task();
  };
  return () => (next ??= inOrder(start));
}

/**
 * Waits for a promise. Resolves to `undefined` instead after `ms` milliseconds, or if the signal
 * aborts. The work of the promise continues then.
 */
export function within<T>(
  timers: Timers,
  ms: number,
  promise: Promise<T>,
  signal?: AbortSignal,
): Promise<T | undefined> {
  return withDeadline(
    timers,
    ms,
    signal,
    (deadline) =>
      new Promise((resolve, reject) => {
        if (deadline.aborted) resolve(undefined);
        deadline.addEventListener('abort', () => resolve(undefined));
        promise.then(resolve, reject);
      }),
  );
}

/**
 * Runs a task with a signal that aborts after `ms` milliseconds, or when the caller's signal
 * aborts. The task itself must stop then.
 */
export async function withDeadline<T>(
  timers: Timers,
  ms: number,
  signal: AbortSignal | undefined,
  task: (deadline: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  if (signal?.aborted === true) abort();
  signal?.addEventListener('abort', abort);
  const cancel = after(timers, ms, abort);
  try {
    return await task(controller.signal);
  } finally {
    cancel();
    signal?.removeEventListener('abort', abort);
  }
}

/**
 * Longest delay of a timer, in milliseconds: 24.8 days. A timer with a longer delay fires
 * immediately.
 */
export const MAX_TIMER_MS = 2_147_483_647;

/** A kind of timers: {@link systemTimers} or {@link backgroundTimers}. */
export interface Timers {
  setTimeout(callback: () => void, ms: number): unknown;
}

/** The timers of the platform. */
export const systemTimers: Timers = {
  setTimeout: (callback, ms) => setTimeout(callback, ms),
};

/** The timers of the platform, without keeping a Node process alive. */
export const backgroundTimers: Timers = {
  setTimeout(callback, ms) {
    const timer = setTimeout(callback, ms) as number | { readonly unref?: () => void };
    // Browsers return a number.
    if (typeof timer === 'object') timer.unref?.();
    return timer;
  },
};

/**
 * Calls back after a delay, or never if it exceeds {@link MAX_TIMER_MS}. Returns a function that
 * cancels.
 */
export function after(timers: Timers, ms: number, callback: () => void): () => void {
  if (ms > MAX_TIMER_MS) return () => undefined;
  const timer = timers.setTimeout(callback, ms);
  return () => clearTimeout(timer as number);
}

/** Waits for `ms` milliseconds. Returns false if the signal was aborted first. */
export async function delay(timers: Timers, ms: number, signal?: AbortSignal): Promise<boolean> {
  const never = new Promise<never>(() => undefined);
  await within(timers, ms, never, signal);
  return signal?.aborted !== true;
}
