import { runInNewContext } from 'node:vm';

/**
 * Runs synchronous code and returns its result, or throws if it is still running after a minute.
 * Vitest's own timeout can't interrupt a loop or a regular expression.
 *
 * To rule out quadratic growth without measuring time, pass an input that linear code handles
 * within a second and that would keep quadratic code busy for many minutes.
 */
export function withoutHanging<T>(run: () => T): T {
  return runInNewContext('run()', { run }, { timeout: 60_000 }) as T;
}
