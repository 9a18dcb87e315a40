import { after, systemTimers } from '@aepkit/utils';

import { WeidaError } from './errors.js';

/** Limits parallel work. Waiting callers continue in order of arrival. */
export class Semaphore {
  readonly #waiting = new Set<() => void>();
  #free: number;

  constructor(size: number) {
    this.#free = size;
  }

  get isFree(): boolean {
    return this.#free > 0;
  }

  /**
   * Takes a slot and then calls back, immediately if one is free. Returns a function that stops the
   * wait.
   */
  acquire(callback: () => void): () => void {
    if (this.tryAcquire()) callback();
    else this.#waiting.add(callback);
    return () => this.#waiting.delete(callback);
  }

  /** Resolves when it has taken a slot. Rejects if the call is canceled before. */
  wait(cancellation?: Cancellation): Promise<void> {
    return new Promise((resolve, reject) => {
      const stopWaiting = this.acquire(resolve);
      cancellation?.onCancel((error) => {
        stopWaiting();
        reject(error);
      });
    });
  }

  /** Takes a slot if one is free. Returns whether it did. */
  tryAcquire(): boolean {
    if (!this.isFree) return false;
    this.#free--;
    return true;
  }

  /** Passes a slot to the first waiting caller, or frees it. */
  release(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#free++;
    else {
      this.#waiting.delete(next);
      next();
    }
  }
}

/** Lets callers wait until some state is reached. */
export class Condition {
  /** One function for each waiting caller. It returns whether the caller still waits. */
  #checks: (() => boolean)[] = [];

  /** Call this after the state has changed. */
  notify(): void {
    if (this.#checks.length > 0) this.#checks = this.#checks.filter((check) => check());
  }

  /**
   * Resolves to true when the test passes, or to false after the time. The test runs now and at
   * each `notify`. Default: no time limit.
   */
  until(test: () => boolean, timeoutMs?: number): Promise<boolean> {
    if (test() || timeoutMs === 0) return Promise.resolve(test());
    return new Promise((resolve) => {
      const cancelTimer = after(systemTimers, timeoutMs ?? Infinity, () => {
        this.#checks = this.#checks.filter((each) => each !== check);
        resolve(false);
      });
      const check = (): boolean => {
        if (!test()) return true;
        cancelTimer();
        resolve(true);
        return false;
      };
      this.#checks.push(check);
    });
  }
}

/**
 * Cancels a call that waits in several steps, one after the other. Unlike an `AbortSignal`, it has
 * one listener and costs almost nothing.
 */
export class Cancellation {
  #error: WeidaError | undefined;
  #listener: ((error: WeidaError) => void) | undefined;

  cancel(error: WeidaError): void {
    this.#error ??= error;
    this.#listener?.(this.#error);
  }

  /**
   * Sets the listener of the current step, in place of that of the previous step. If the call is
   * already canceled, the listener runs immediately.
   */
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
  // Many calls can share a signal. A derived one avoids Node's warning about too many listeners.
  const derived = signal === undefined ? undefined : AbortSignal.any([signal]);
  const listener = (): void => callback(abortError(signal?.reason));
  if (derived?.aborted === true) listener();
  else derived?.addEventListener('abort', listener, { once: true });
  return () => derived?.removeEventListener('abort', listener);
}

function abortError(cause: unknown): WeidaError {
  const isTimeout = cause instanceof Error && cause.name === 'TimeoutError';
  if (!isTimeout) return new WeidaError('canceled', undefined, { cause });
  return new WeidaError('timeout', 'the signal timed out. Check the server, or allow more time', {
    cause,
  });
}
