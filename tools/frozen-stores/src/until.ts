import { setTimeout } from 'node:timers/promises';

const TIMEOUT_MS = 60_000;

/** Polls until `find` has a result. vitest's own `poll` isn't available to the script. */
export async function until<T>(find: () => T | Promise<T>): Promise<NonNullable<T>> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  for (;;) {
    const found = await find();
    if (found !== undefined && found !== null) return found;
    await setTimeout(20, undefined, { signal });
  }
}
