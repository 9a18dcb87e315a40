import { checkInteger } from '@aepkit/utils';
import { monotonicFactory, TIME_MAX } from 'ulid';

/**
 * Creates a function that returns ULIDs for `id` (AEP-0001 §5.1): 26 characters that sort by time.
 * Each id is greater than the one before, even within a millisecond or after the clock was set
 * back.
 *
 * The function accepts a time in milliseconds since 1970, by default the current one. It throws a
 * RangeError unless that is from 0 to 2^48−1.
 */
export function createIdFactory(): (now?: number) => string {
  const nextUlid = monotonicFactory(secureRandom);
  return (now = Date.now()) => {
    const time = checkInteger('the time of an id', Math.floor(now), 0, TIME_MAX);
    // The library cannot handle the time 0, at which many fake clocks start.
    return nextUlid(Math.max(time, 1));
  };
}

/**
 * Returns a new ULID, as described at {@link createIdFactory}. Ids are ascending within this
 * process.
 */
export const createId: (now?: number) => string = /* @__PURE__ */ createIdFactory();

const randomBytes = /* @__PURE__ */ new Uint8Array(256);
let nextByte = 0;

/**
 * Returns a random number from 0 to below 1. Reads bytes in blocks, because one call per character
 * would cost more than the rest of an id.
 */
function secureRandom(): number {
  if (nextByte === 0) crypto.getRandomValues(randomBytes);
  const byte = randomBytes[nextByte] ?? 0;
  nextByte = (nextByte + 1) % randomBytes.length;
  // 256 different values are enough, because the library picks one of 32 characters with each.
  return byte / 256;
}
