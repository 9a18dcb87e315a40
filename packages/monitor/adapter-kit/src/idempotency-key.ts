// Each hook call has an idempotency key: a ULID, which is an id of 26 characters that starts with a
// time.
import { digest } from '@aepkit/envelope';

// Crockford's base 32, as ULIDs have it.
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const ULID = /^[0-7][0-9A-HJKMNP-TV-Z]{25}$/;
const TIME_DIGITS = 10;
const RANDOM_DIGITS = 16;
/** A request is among this many Events of its hook call. Those before it close reminders. */
const FIRST_EVENTS = 8;

/** Returns whether a value can be an idempotency key: a ULID in capitals. */
export function isIdempotencyKey(value: unknown): value is string {
  return typeof value === 'string' && ULID.test(value);
}

/**
 * Returns an idempotency key that depends only on `name`: a ULID with the time 0, made of the
 * digest of the name. For a hook call that is rebuilt from a transcript, the name is the agent and
 * the id of the step in the transcript. So each import gives that call the same key.
 */
export function deriveIdempotencyKey(name: string): string {
  const hash = digest(name);
  let key = '0'.repeat(TIME_DIGITS);
  // Stored ids depend on this order: the lowest digit of the hash comes first. Five hexadecimal
  // digits are four digits of a key.
  for (let end = hash.length; key.length < TIME_DIGITS + RANDOM_DIGITS; end -= 5) {
    const bits = Number.parseInt(hash.slice(end - 5, end), 16);
    for (let shift = 0; shift < 20; shift += 5) key += DIGITS.charAt((bits >> shift) & 31);
  }
  return key;
}

/**
 * Returns the ULID that is `steps` after `key`, in the same millisecond. The Events of a hook call
 * get their ids from its key, so a call that arrives twice creates the same ids. The random part
 * wraps after its highest value.
 */
export function idAfter(key: string, steps: number): string {
  if (steps === 0) return key;
  let random = 0n;
  for (const digit of key.slice(TIME_DIGITS)) random = random * 32n + BigInt(DIGITS.indexOf(digit));
  return key.slice(0, TIME_DIGITS) + lowestDigits(random + BigInt(steps)).join('');
}

/** Returns whether an id is that of one of the first Events of the hook call with this key. */
export function isEventOfCall(id: string, key: string): boolean {
  return Array.from({ length: FIRST_EVENTS }, (_, steps) => idAfter(key, steps)).includes(id);
}

/** Returns the digits of a number that fit after the time of a ULID. */
function lowestDigits(value: bigint): string[] {
  const base32 = value.toString(32).padStart(RANDOM_DIGITS, '0').slice(-RANDOM_DIGITS);
  return Array.from(base32, (digit) => DIGITS.charAt(Number.parseInt(digit, 32)));
}
