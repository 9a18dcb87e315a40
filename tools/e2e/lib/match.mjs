// Compares what a scenario expects with what it sees.
import { inspect, isDeepStrictEqual } from 'node:util';

class OneOf {
  constructor(values) {
    this.values = values;
  }
  [inspect.custom]() {
    return this.values.map(print).join(' or ');
  }
}

/** Returns an expected value with alternatives, for when more than one is right. */
export const oneOf = (...values) => new OneOf(values);

/**
 * Returns whether `seen` is as expected: a value, a pattern, `oneOf`, or a list or record of those.
 * A record may have further members.
 */
export function matches(seen, expected) {
  if (expected instanceof OneOf) return expected.values.some((each) => matches(seen, each));
  if (expected instanceof RegExp) return typeof seen === 'string' && expected.test(seen);
  if (Array.isArray(expected) && seen?.length !== expected.length) return false;
  if (typeof expected !== 'object' || expected === null) return isDeepStrictEqual(seen, expected);
  return Object.entries(expected).every(([key, value]) => matches(seen?.[key], value));
}

/** Returns a difference as a line. Of a record, it names only the members that differ. */
export function describeDifference(seen, expected) {
  if (expected?.constructor !== Object) return `expected ${print(expected)}, saw ${print(seen)}`;
  const keys = Object.keys(expected).filter((key) => !matches(seen?.[key], expected[key]));
  const pick = (all) => Object.fromEntries(keys.map((key) => [key, all?.[key]]));
  return `expected ${print(pick(expected))}, saw ${print(pick(seen))}`;
}

function print(value) {
  return inspect(value, { breakLength: Infinity, compact: true, depth: 4, maxStringLength: 200 });
}
