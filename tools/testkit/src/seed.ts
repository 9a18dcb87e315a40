import { randomInt } from 'node:crypto';

const DAY_MS = 86_400_000;

/**
 * Returns a number that goes up by one each day, so that nightly runs try different cases, but a
 * failure can be repeated. `AEPKIT_SEED` overrides it.
 */
export function seedOfTheDay(): number {
  const { AEPKIT_SEED: named = Math.floor(Date.now() / DAY_MS) } = process.env;
  const seed = named === 'random' ? randomInt(2 ** 31) : Number(named);
  if (Number.isSafeInteger(seed)) return seed;
  throw new TypeError(`AEPKIT_SEED is neither an integer nor 'random': ${named}`);
}
