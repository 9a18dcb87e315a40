import { setImmediate } from 'node:timers/promises';

export function entryOf<Key, Value>(map: Map<Key, Value>, key: Key, create: () => Value): Value {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}

/** Returns the lower median, or null for no values. */
export function median(values: readonly number[]): number | null {
  return Float64Array.from(values).sort()[Math.floor((values.length - 1) / 2)] ?? null;
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** Lets other work run if it's due. Await it between the steps of a long computation. */
export type Pace = () => Promise<void>;

/** A hook call waits about this long for a report that is being computed. */
const SLICE_MS = 4;

export function createPace(): Pace {
  let pauseAt = performance.now() + SLICE_MS;
  return async () => {
    if (performance.now() < pauseAt) return;
    await setImmediate();
    pauseAt = performance.now() + SLICE_MS;
  };
}
