import { encodeTime, incrementBase32, TIME_MAX } from 'ulid';

import { ULID_ALPHABET } from './internal/values.js';

const RANDOM_CHARS = 16;
const LAST_RANDOM = 'Z'.repeat(RANDOM_CHARS);

/** Options of {@link createIdFactory}. */
export interface IdFactoryOptions {
  /** Returns milliseconds since 1970. Default `Date.now`. */
  readonly now?: () => number;
  /** Returns a number from 0 up to but not including 1. Default: from `crypto.getRandomValues`. */
  readonly random?: () => number;
}

/**
 * Creates a function that returns ULIDs for `id` (AEP-0001 §5.1): 26 characters that sort by time. Each id is greater than the one before,
 * even within a millisecond or after the clock was set back.
 *
 * The function accepts a time in milliseconds, default `now()`. It throws a RangeError unless that is from 0 to 2^48−1.
 */
export function createIdFactory(options: IdFactoryOptions = {}): (now?: number) => string {
  const { now = Date.now, random = secureRandom() } = options;
  let lastTime = -1;
  let lastRandom = '';
  return (time = now()) => {
    const at = Math.floor(time);
    if (!(at >= 0 && at <= TIME_MAX)) throw new RangeError('the time of an id is 0 to 2^48-1 milliseconds');
    if (at > lastTime || lastRandom === LAST_RANDOM) {
      lastTime = Math.max(at, lastTime + 1);
      lastRandom = randomPart(random);
    } else {
      lastRandom = incrementBase32(lastRandom);
    }
    return encodeTime(lastTime) + lastRandom;
  };
}

let defaultFactory: ((now?: number) => string) | undefined;

/**
 * Returns a new ULID. Ids are ascending within this process.
 *
 * @param now milliseconds since 1970. Default: the current time
 */
export function createId(now?: number): string {
  defaultFactory ??= createIdFactory();
  return defaultFactory(now);
}

function randomPart(random: () => number): string {
  let text = '';
  for (let count = 0; count < RANDOM_CHARS; count += 1) text += ULID_ALPHABET.charAt(Math.floor(random() * 32) & 31);
  return text;
}

/** Reads random bytes in blocks, because one call per character would cost more than the rest of an id. */
function secureRandom(): () => number {
  const bytes = new Uint8Array(256);
  let next = bytes.length;
  return () => {
    if (next === bytes.length) {
      crypto.getRandomValues(bytes);
      next = 0;
    }
    const byte = bytes[next] ?? 0;
    next += 1;
    return byte / 256;
  };
}
