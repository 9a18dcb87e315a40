import { after, isInstance, systemTimers } from '@aepkit/utils';

import { noop, WeidaError } from './errors.js';
import { LinkedList } from './linked-list.js';

/** Awaiting this lets the code that's on the stack finish first. */
export const NEXT_MICROTASK: Promise<void> = Promise.resolve();

/**
 * Starts a timeout for something that the peer has to send, and returns a function that cancels it.
 * If the application has blocked the event loop, timers fire before sockets are read, so this one
 * lets us read first.
 */
export function peerTimeout(ms: number, callback: () => void): () => void {
  let immediate: NodeJS.Immediate | undefined;
  const cancelTimer = after(systemTimers, ms, () => {
    immediate = setImmediate(callback);
  });
  return () => {
    cancelTimer();
    clearImmediate(immediate);
  };
}

/** Returns a function that says how many of the given milliseconds are left. */
export function countdown(ms: number): () => number {
  const deadline = performance.now() + ms;
  return () => Math.max(0, Math.ceil(deadline - performance.now()));
}

/** A counting semaphore that serves waiters in FIFO order. */
export class Semaphore {
  readonly #waiters = new LinkedList<() => void>();
  #freeSlots: number;

  constructor(size: number) {
    this.#freeSlots = size;
  }

  get isFree(): boolean {
    return this.#freeSlots > 0;
  }

  /**
   * Calls back with a slot held, synchronously if one is free. Returns a function that cancels the
   * wait.
   */
  acquire(callback: () => void): () => void {
    if (this.tryAcquire()) {
      callback();
      return noop;
    }
    const node = this.#waiters.push(callback);
    return () => this.#waiters.delete(node);
  }

  /** Resolves with a slot held, or rejects if the call is canceled first. */
  wait(cancellation?: Cancellation): Promise<void> {
    return new Promise((resolve, reject) => {
      const stopWaiting = this.acquire(resolve);
      cancellation?.onCancel((error) => {
        stopWaiting();
        reject(error);
      });
    });
  }

  tryAcquire(): boolean {
    if (!this.isFree) return false;
    this.#freeSlots--;
    return true;
  }

  /** Passes a slot to the first waiting caller, or frees it. */
  release(): void {
    const next = this.#waiters.shift();
    if (next === undefined) this.#freeSlots++;
    else next();
  }
}

/** A condition variable. */
export class Condition {
  /** One check per waiter, which returns whether to keep waiting. */
  readonly #checks = new LinkedList<() => boolean>();

  /** Call this after the state has changed. */
  notify(): void {
    for (let node = this.#checks.first; node !== undefined;) {
      const { item: check, next } = node;
      if (!check()) this.#checks.delete(node);
      node = next;
    }
  }

  /**
   * Resolves to true once `test` passes, or to false on timeout. It's rechecked on each `notify`.
   */
  until(test: () => boolean, timeoutMs?: number): Promise<boolean> {
    if (test() || timeoutMs === 0) return Promise.resolve(test());
    return new Promise((resolve) => {
      const cancelTimer = after(systemTimers, timeoutMs ?? Infinity, () => {
        this.#checks.delete(node);
        resolve(false);
      });
      const node = this.#checks.push(() => {
        if (!test()) return true;
        cancelTimer();
        resolve(true);
        return false;
      });
    });
  }
}

/** Counts unfinished tasks, so that a shutdown can wait for them. */
export class WaitGroup {
  readonly #changed = new Condition();
  #startedCount = 0;
  #doneCount = 0;

  get isEmpty(): boolean {
    return this.#doneCount >= this.#startedCount;
  }

  add(): void {
    this.#startedCount++;
  }

  done(): void {
    this.#doneCount++;
    this.#changed.notify();
  }

  /** Gives up on the unfinished tasks. Add no more after this. */
  abandon(): void {
    this.#startedCount = 0;
    this.#changed.notify();
  }

  /** Resolves to true once no task is left, or to false on timeout. */
  wait(timeoutMs?: number): Promise<boolean> {
    return this.#changed.until(() => this.isEmpty, timeoutMs);
  }

  /** Like `wait`, but each finished task restarts the timeout. */
  async waitWhileProgressing(timeoutMs: number): Promise<boolean> {
    while (!this.isEmpty) {
      const doneCount = this.#doneCount;
      const hasProgressed = (): boolean => this.isEmpty || this.#doneCount > doneCount;
      if (!(await this.#changed.until(hasProgressed, timeoutMs))) return false;
    }
    return true;
  }
}

/**
 * A cheap alternative to `AbortSignal` for a call with sequential steps, which needs only one
 * listener at a time.
 */
export class Cancellation {
  #error: WeidaError | undefined;
  #listener: ((error: WeidaError) => void) | undefined;

  get isCanceled(): boolean {
    return this.#error !== undefined;
  }

  cancel(error: WeidaError): void {
    this.#error ??= error;
    this.#listener?.(this.#error);
  }

  /** Replaces the previous step's listener. It runs immediately if the call is already canceled. */
  onCancel(listener: (error: WeidaError) => void): void {
    this.#listener = listener;
    if (this.#error !== undefined) listener(this.#error);
  }

  /** Waits for a promise, but rejects when the call is canceled. */
  race<T>(promise: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.onCancel(reject);
      promise.then(resolve, reject);
    });
  }
}

/**
 * Calls back when a signal is aborted, immediately if it already is. Returns a function that stops
 * listening.
 */
export function onAbort(
  signal: AbortSignal | undefined,
  callback: (error: WeidaError) => void,
): () => void {
  if (signal === undefined) return noop;
  // Many calls can share a signal. A derived one avoids Node's warning about too many listeners.
  const derived = AbortSignal.any([signal]);
  const listener = (): void => callback(abortError(signal.reason));
  if (derived.aborted) listener();
  else derived.addEventListener('abort', listener, { once: true });
  return () => derived.removeEventListener('abort', listener);
}

function abortError(cause: unknown): WeidaError {
  const isTimeout = isInstance(cause, Error) && cause.name === 'TimeoutError';
  if (!isTimeout) return new WeidaError('canceled', undefined, { cause });
  return new WeidaError('timeout', 'the signal timed out. Check the server, or allow more time', {
    cause,
  });
}
