/** Longest delay of a timer, in milliseconds: 24.8 days. A timer with a longer delay fires immediately. */
export const MAX_TIMER_MS = 2_147_483_647;

/** A kind of timers: {@link systemTimers} or {@link backgroundTimers}. */
export interface Timers {
  setTimeout(callback: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}

// A browser's own function must not be called as a method of another object.
const clearTimeout = (timer: unknown): void => {
  globalThis.clearTimeout(timer as number);
};

/** The timers of the platform. */
export const systemTimers: Timers = {
  setTimeout: (callback, ms) => setTimeout(callback, ms),
  clearTimeout,
};

/** The timers of the platform, without keeping a Node process alive. */
export const backgroundTimers: Timers = {
  setTimeout(callback, ms) {
    const timer = setTimeout(callback, ms) as number | { readonly unref?: () => void };
    // Browsers return a number.
    if (typeof timer === 'object') timer.unref?.();
    return timer;
  },
  clearTimeout,
};

/** Calls back after a delay, or never if it exceeds {@link MAX_TIMER_MS}. Returns a function that cancels. */
export function after(timers: Timers, ms: number, callback: () => void): () => void {
  if (ms > MAX_TIMER_MS) return () => undefined;
  const timer = timers.setTimeout(callback, ms);
  return () => timers.clearTimeout(timer);
}

/** Waits. Returns false if the signal was aborted first. */
export function delay(timers: Timers, ms: number, signal?: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) {
      resolve(false);
      return;
    }
    const abort = (): void => {
      cancel();
      resolve(false);
    };
    const cancel = after(timers, ms, () => {
      signal?.removeEventListener('abort', abort);
      resolve(true);
    });
    signal?.addEventListener('abort', abort, { once: true });
  });
}
