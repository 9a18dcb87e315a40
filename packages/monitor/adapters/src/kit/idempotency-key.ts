// Every hook call has an idempotency key, which is a ULID.
import { digest } from '@aepkit/envelope';

// Crockford's base 32.
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const ULID = /^[0-7][0-9A-HJKMNP-TV-Z]{25}$/;
const TIME_DIGITS = 10;
const RANDOM_DIGITS = 16;
/** A request is always among this many leading Events of its call. Earlier ones close reminders. */
const FIRST_EVENTS = 8;

/** Returns whether a value is a valid idempotency key: an uppercase ULID. */
export function isIdempotencyKey(value: unknown): value is string {
  return typeof value === 'string' && ULID.test(value);
}

/**
 * Derives a deterministic idempotency key from `name`: a ULID with a zero timestamp, followed by a
 * digest. Imports pass the agent and the step id, so reimporting a transcript yields the same keys.
 */
export function deriveIdempotencyKey(name: string): string {
  const hash = digest(name);
  let key = '0'.repeat(TIME_DIGITS);
  // Stored ids depend on this order, least significant digit first. Five hex digits make four
  // base-32 digits.
  for (let end = hash.length; key.length < TIME_DIGITS + RANDOM_DIGITS; end -= 5) {
    const bits = Number.parseInt(hash.slice(end - 5, end), 16);
    for (let shift = 0; shift < 20; shift += 5) key += DIGITS.charAt((bits >> shift) & 31);
  }
  return key;
}

/** Returns whether a key, or an id made from it, came from {@link deriveIdempotencyKey}. */
export function isDerivedKey(key: string): boolean {
  return key.startsWith('0'.repeat(TIME_DIGITS));
}

/**
 * Adds `steps` to a ULID's random part, wrapping on overflow. A hook call's Event ids are derived
 * this way, so a call that arrives twice produces the same ids.
 */
export function idAfter(key: string, steps: number): string {
  if (steps === 0) return key;
  let random = 0n;
  for (const digit of key.slice(TIME_DIGITS)) random = random * 32n + BigInt(DIGITS.indexOf(digit));
  return key.slice(0, TIME_DIGITS) + lowestDigits(random + BigInt(steps)).join('');
}

/** Returns whether an id belongs to one of the first few Events of the call with this key. */
export function isEventOfCall(id: string, key: string): boolean {
  return Array.from({ length: FIRST_EVENTS }, (_, steps) => idAfter(key, steps)).includes(id);
}

/** Returns as many low-order digits as fit in a ULID's random part. */
function lowestDigits(value: bigint): string[] {
  const base32 = value.toString(32).padStart(RANDOM_DIGITS, '0').slice(-RANDOM_DIGITS);
  return Array.from(base32, (digit) => DIGITS.charAt(Number.parseInt(digit, 32)));
}
