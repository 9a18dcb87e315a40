import { MAX_TIMER_MS } from './timers.js';

/**
 * Returns a limit. Throws RangeError unless it is an integer of at least `least`, or `Infinity`
 * for "no limit".
 */
export function checkLimit(name: string, value: number, least = 1): number {
  if (value === Infinity || (Number.isSafeInteger(value) && value >= least)) return value;
  throw new RangeError(`${name} must be an integer of at least ${String(least)}, or Infinity`);
}

/**
 * Returns the value. Throws RangeError unless it is an integer in the range. Unlike
 * `checkLimit`, it rejects `Infinity`.
 */
export function checkInteger(
  name: string,
  value: number,
  least = 0,
  most: number = Number.MAX_SAFE_INTEGER,
): number {
  if (Number.isSafeInteger(value) && value >= least && value <= most) return value;
  throw new RangeError(`${name} must be an integer from ${String(least)} to ${String(most)}`);
}

/**
 * Returns a time in milliseconds. Throws RangeError unless it is an integer from `least` to
 * {@link MAX_TIMER_MS}, or `Infinity` for "never".
 */
export function checkDuration(name: string, value: number, least = 1): number {
  return value === Infinity ? value : checkInteger(name, value, least, MAX_TIMER_MS);
}

/**
 * Returns the numeric options of a component with their defaults filled in. Each takes an integer
 * above 0 or `Infinity`. Names that end in `Ms` are durations. Throws RangeError.
 */
export function resolveLimits<Name extends string>(
  options: Readonly<Partial<Record<NoInfer<Name>, number | undefined>>>,
  defaults: Readonly<Record<Name, number>>,
): Record<Name, number> {
  const resolved: Record<Name, number> = { ...defaults };
  for (const name of Object.keys(defaults) as Name[]) {
    const value = options[name];
    if (value !== undefined) {
      resolved[name] = name.endsWith('Ms') ? checkDuration(name, value) : checkLimit(name, value);
    }
  }
  return resolved;
}
