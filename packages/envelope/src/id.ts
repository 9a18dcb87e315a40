import { checkInteger } from '@aepkit/utils';

/** Crockford's base 32. */
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const TIME_DIGITS = 10;
const RANDOM_DIGITS = 16;
const MAX_TIME = 2 ** 48 - 1;

/**
 * Creates a function that returns ULIDs for `id` (AEP-0001 §5.1): 26 characters that sort by time.
 * Each id is greater than the one before, even within a millisecond or after the clock goes
 * backwards.
 *
 * The function accepts a time in milliseconds since the Unix epoch, and defaults to now. It throws
 * a RangeError unless that is from 0 to 2^48−1.
 */
export function createIdFactory(): (now?: number) => string {
  let lastTime = -1;
  const random = new Uint8Array(RANDOM_DIGITS);
  return (now = Date.now()) => {
    const time = checkInteger('the time of an id', Math.floor(now), 0, MAX_TIME);
    if (time > lastTime) {
      lastTime = time;
      random.set(crypto.getRandomValues(random).map((byte) => byte % DIGITS.length));
    } else {
      increment(random);
    }
    return encodeTime(lastTime) + random.reduce((id, digit) => id + DIGITS.charAt(digit), '');
  };
}

/**
 * Returns a new ULID, as described at {@link createIdFactory}. Ids are ascending within this
 * process.
 */
export const createId: (now?: number) => string = /* @__PURE__ */ createIdFactory();

function encodeTime(time: number): string {
  let text = '';
  for (let rest = time; text.length < TIME_DIGITS; rest = Math.floor(rest / DIGITS.length)) {
    text = DIGITS.charAt(rest % DIGITS.length) + text;
  }
  return text;
}

/** Adds 1 to a number in base 32. It starts at 80 random bits, so it does not overflow. */
function increment(digits: Uint8Array): void {
  const index = digits.findLastIndex((digit) => digit < DIGITS.length - 1);
  digits[index] = (digits[index] ?? 0) + 1;
  digits.fill(0, index + 1);
}
