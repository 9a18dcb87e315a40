/** A promise, with the functions that settle it. */
export interface Resolvers<T> {
  readonly promise: Promise<T>;
  readonly resolve: (value: T | PromiseLike<T>) => void;
  readonly reject: (reason?: unknown) => void;
}

/** `Promise.withResolvers`, which Node 20 lacks. */
export function withResolvers<T = void>(): Resolvers<T> {
  let resolve!: Resolvers<T>['resolve'];
  let reject!: Resolvers<T>['reject'];
  const promise = new Promise<T>((onValue, onError) => {
    resolve = onValue;
    reject = onError;
  });
  return { promise, resolve, reject };
}

/** Lets tasks wait until another task wakes them. */
export class Wakeup {
  #next: Resolvers<void> | undefined;

  /** Resolves at the next call of `wake`. */
  wait(): Promise<void> {
    this.#next ??= withResolvers();
    return this.#next.promise;
  }

  wake(): void {
    this.#next?.resolve();
    this.#next = undefined;
  }
}

/** Returns a function that runs tasks one at a time. A task that fails does not stop later ones. */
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
 * Wraps a task so that runs never overlap, and all calls made during one run share the next.
 *
 * @param enqueue a {@link serial} queue, to also keep it from overlapping with other tasks
 */
export function coalesced<T>(
  task: () => Promise<T>,
  enqueue: ReturnType<typeof serial> = serial(),
): () => Promise<T> {
  let next: Promise<T> | undefined;
  const start = (): Promise<T> => {
    next = undefined;
    return task();
  };
  return () => {
    next ??= enqueue(start);
    return next;
  };
}

/** Resolves to whether a promise is fulfilled. Never rejects. */
export function succeeds(operation: Promise<unknown>): Promise<boolean> {
  return operation.then(
    () => true,
    () => false,
  );
}
