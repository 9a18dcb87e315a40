import { Fifo } from '@aepkit/utils';

export type Limiter = <T>(task: () => Promise<T>) => Promise<T>;

/** Returns a function that runs up to `max` tasks at a time, in order of arrival. */
export function limitConcurrency(max: number): Limiter {
  const waiting = new Fifo<() => void>();
  let running = 0;
  return async (task) => {
    if (running < max) running += 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      // The slot passes straight to the task that has waited longest.
      const next = waiting.shift();
      if (next === undefined) running -= 1;
      else next();
    }
  };
}
