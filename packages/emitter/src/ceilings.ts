import { type Capture, CAPTURES, compareCapture } from '@aepkit/envelope';

/** Capture level, unless `ceiling` sets another (AEP-0003 §9.1). */
export const DEFAULT_CEILING: Capture = 'metadata';

/** Capture levels of categories, unless `ceiling` or `ceilings` sets another: people can read what an agent asks them (AEP-0003 §9.1). */
export const DEFAULT_CEILINGS: Readonly<Record<string, Capture>> = Object.freeze({ attention: 'redacted' });

/** How much content Events may have. */
export interface CeilingOptions {
  /** Highest capture level of all Events. Default {@link DEFAULT_CEILING}, with {@link DEFAULT_CEILINGS}. */
  readonly ceiling?: Capture | undefined;
  /** Levels of single categories, in place of `ceiling`: `{ tool: 'none' }`. The category of a vendor type is its third part. */
  readonly ceilings?: Readonly<Partial<Record<string, Capture>>> | undefined;
}

/** Ceilings with their defaults. */
export interface Ceilings {
  readonly ceiling: Capture;
  readonly ceilings: Readonly<Record<string, Capture>>;
}

/** Returns ceilings with their defaults filled in. Throws RangeError for an unknown level. */
export function resolveCeilings({ ceiling, ceilings = {} }: CeilingOptions): Ceilings {
  const given = Object.entries(ceilings).filter((entry): entry is [string, Capture] => entry[1] !== undefined);
  for (const level of [ceiling ?? DEFAULT_CEILING, ...given.map(([, level]) => level)]) {
    if (!CAPTURES.includes(level)) throw new RangeError(`a ceiling must be one of ${CAPTURES.join(', ')}`);
  }
  return { ceiling: ceiling ?? DEFAULT_CEILING, ceilings: { ...(ceiling === undefined ? DEFAULT_CEILINGS : {}), ...Object.fromEntries(given) } };
}

/** Returns the ceiling of an Event type. */
export function ceilingOf(ceilings: Ceilings, type: string): Capture {
  return ceilingIn(ceilings, categoryOf(type));
}

function ceilingIn({ ceiling, ceilings }: Ceilings, category: string): Capture {
  return (Object.hasOwn(ceilings, category) ? ceilings[category] : undefined) ?? ceiling;
}

/** Returns for each category the lower of two ceilings. */
export function lowerCeilings(one: Ceilings, other: Ceilings): Ceilings {
  const lower = (a: Capture, b: Capture): Capture => (compareCapture(a, b) < 0 ? a : b);
  const categories = Object.keys({ ...one.ceilings, ...other.ceilings });
  return {
    ceiling: lower(one.ceiling, other.ceiling),
    ceilings: Object.fromEntries(categories.map((category) => [category, lower(ceilingIn(one, category), ceilingIn(other, category))])),
  };
}

/** Returns the category of a type: its first part, or the third of a vendor type. */
export function categoryOf(type: string): string {
  const segments = type.split('.', 3);
  return (segments[0] === 'x' ? segments[2] : segments[0]) ?? '';
}
