import { isObject } from './json.js';
import { MAX_TIMER_MS } from './timers.js';

/** Like `Partial`, but also allows `undefined` under `exactOptionalPropertyTypes`. */
export type Optional<T> = { readonly [Name in keyof T]?: T[Name] | undefined };

/** Options with their defaults filled in. `Required` would keep an explicit `undefined`. */
export type Resolved<T> = { [Name in keyof T]-?: Exclude<T[Name], undefined> };

/**
 * Catches missing options, and a bare value, such as a path, in their place.
 *
 * @param example valid options for the message, such as `{ path }`
 * @throws TypeError if they aren't an object
 */
export function checkOptionsObject(options: unknown, example: string): void {
  if (!isObject(options)) throw new TypeError(`pass the options as an object, such as ${example}`);
}

/**
 * Has every option of `T` as a key, so the compiler keeps it complete, and a table of defaults can
 * be spread into it. An option that's `false` here is accepted, but never suggested.
 */
export type OptionNames<T> = Readonly<Record<keyof T, unknown>>;

/**
 * Refuses unknown options. Use it wherever ignoring one could open access, skip an approval, reveal
 * content or lose Events.
 *
 * @param call the function's name, for the message
 * @throws TypeError, or else the result of `toError`
 */
export function checkOptionNames(
  call: string,
  options: unknown,
  names: Readonly<Record<string, unknown>>,
  toError: (message: string) => Error = (message) => new TypeError(message),
): void {
  if (!isObject(options)) throw toError(`${call} takes its options as an object`);
  for (const name of Object.keys(options)) {
    if (Object.hasOwn(names, name)) continue;
    const known = Object.keys(names).filter((each) => names[each] !== false);
    throw toError(`unknown option "${name}": ${call} takes ${known.join(', ')}`);
  }
}

/**
 * Validates a limit, where `Infinity` means "no limit".
 *
 * @param min the smallest valid value, 1 by default
 * @throws RangeError if it's neither `Infinity` nor an integer of at least `min`
 */
export function checkLimit(name: string, value: number, min = 1): number {
  if (value === Infinity || (Number.isSafeInteger(value) && value >= min)) return value;
  throw new RangeError(`${name} must be an integer of at least ${String(min)}, or Infinity`);
}

/**
 * Validates an integer option. Unlike `checkLimit`, it rejects `Infinity`.
 *
 * @throws RangeError if the value isn't an integer in the range
 */
export function checkInteger(
  name: string,
  value: number,
  min = 0,
  max: number = Number.MAX_SAFE_INTEGER,
): number {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
  throw new RangeError(`${name} must be an integer from ${String(min)} to ${String(max)}`);
}

/**
 * Validates a duration in milliseconds, where `Infinity` means "never".
 *
 * @param min the smallest valid value, 1 by default
 * @throws RangeError if it's neither `Infinity` nor an integer from `min` to {@link MAX_TIMER_MS}
 */
export function checkDuration(name: string, value: number, min = 1): number {
  return value === Infinity ? value : checkInteger(name, value, min, MAX_TIMER_MS);
}

/**
 * Validates numeric options and fills in their defaults. Names that end in `Ms` are durations.
 *
 * @throws RangeError if a value is neither a positive integer nor `Infinity`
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
