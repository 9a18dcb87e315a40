/** The longest delay that `setTimeout` supports (24.8 days). Anything longer fires immediately. */
export const MAX_TIMER_MS = 2_147_483_647;

/** A timer implementation: {@link systemTimers} or {@link backgroundTimers}. */
export interface Timers {
  setTimeout(callback: () => void, ms: number): unknown;
}

/** Ordinary timers, which keep a Node process alive. */
export const systemTimers: Timers = {
  setTimeout: (callback, ms) => setTimeout(callback, ms),
};

/** The platform's timers, except that they don't keep a Node process alive. */
export const backgroundTimers: Timers = {
  setTimeout(callback, ms) {
    const timer = setTimeout(callback, ms) as number | { readonly unref?: () => void };
    // Browsers return a number.
    if (typeof timer === 'object') timer.unref?.();
    return timer;
  },
};

/**
 * Schedules a callback and returns a function that cancels it. A delay beyond {@link MAX_TIMER_MS}
 * never fires.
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

/**
 * Waits for a promise. Resolves to `undefined` instead after `ms` milliseconds, or if the signal
 * aborts. The underlying work isn't cancelled.
 */
export function within<T>(
  timers: Timers,
  ms: number,
  promise: Promise<T>,
  signal?: AbortSignal,
): Promise<T | undefined> {
  // This can run for every Event, and `withDeadline`'s `AbortController` costs microseconds.
  return new Promise((resolve, reject) => {
    const stop = (): void => {
      cancel();
      signal?.removeEventListener('abort', giveUp);
    };
    const giveUp = (): void => {
      stop();
      resolve(undefined);
    };
    const cancel = after(timers, ms, giveUp);
    if (signal?.aborted === true) giveUp();
    else signal?.addEventListener('abort', giveUp);
    promise.then(stop, stop);
    promise.then(resolve, reject);
  });
}

/**
 * Waits for a promise, but resolves to `undefined` as soon as the signal aborts. The underlying
 * work isn't cancelled.
 */
export function abortable<T>(promise: Promise<T>, signal?: AbortSignal): Promise<T | undefined> {
  return within(systemTimers, Infinity, promise, signal);
}

/**
 * Runs a task with a signal that aborts after `ms` milliseconds, or when the caller's signal
 * aborts. It's up to the task to stop.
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
