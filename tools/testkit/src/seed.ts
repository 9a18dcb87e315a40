import { randomInt } from 'node:crypto';

const DAY_MS = 86_400_000;

/** Returns what `AEPKIT_SEED` asks for, if it's set. */
export function requestedSeed(): number | 'random' | undefined {
  const { AEPKIT_SEED: text } = process.env;
  if (text === undefined || text === 'random') return text;
  if (Number.isSafeInteger(Number(text))) return Number(text);
  throw new TypeError(`AEPKIT_SEED is neither an integer nor 'random': ${text}`);
}

/** Draws a number for `random`, and returns any other seed as it is. */
export function resolveSeed(seed: number | 'random'): number {
  return seed === 'random' ? randomInt(2 ** 31) : seed;
}

/**
 * Returns a number that goes up by one each day, so that nightly runs try different cases, but a
 * failure can be repeated. `AEPKIT_SEED` overrides it.
 */
export function seedOfTheDay(): number {
  return resolveSeed(requestedSeed() ?? Math.floor(Date.now() / DAY_MS));
}
