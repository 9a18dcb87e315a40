// Each hook call has a key: a ULID, which is an id of 26 characters that starts with a time.
import { digest } from '@aepkit/envelope';

// Crockford's base 32, as ULIDs have it.
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const KEY = /^[0-7][0-9A-HJKMNP-TV-Z]{25}$/;
const TIME_DIGITS = 10;
const BITS_PER_DIGIT = 5n;

/** Whether a value can name a call: a ULID in capitals. */
export function isCallKey(value: unknown): value is string {
  return typeof value === 'string' && KEY.test(value);
}

/**
 * Returns the key for a call that has a name: a ULID made of the digest of the name, without a time. The same name has the same key in every
 * session.
 */
export function callKey(name: string): string {
  const hash = BigInt(`0x${digest(name)}`);
  return '0'.repeat(TIME_DIGITS) + Array.from({ length: 16 }, (_, at) => DIGITS[Number((hash >> (BITS_PER_DIGIT * BigInt(at))) & 31n)]).join('');
}

/**
 * Returns the ULID that is `steps` after `key`, in the same millisecond. The Events of a hook call get their ids from its key, so a call that arrives
 * twice creates the same ids.
 */
export function idAfter(key: string, steps: number): string {
  const digits = key.split('');
  let carry = steps;
  for (let at = digits.length - 1; carry > 0 && at >= TIME_DIGITS; at -= 1) {
    const sum = DIGITS.indexOf(digits[at] ?? '0') + carry;
    digits[at] = DIGITS[sum % 32] ?? '0';
    carry = Math.floor(sum / 32);
  }
  return digits.join('');
}
