// A capture level says how much content an Event has: `none`, `metadata`, `redacted` or `full`. A
// ceiling is the highest level allowed.
import { type Capture, CAPTURES } from '@aepkit/envelope';
import { captureRank, isCapture } from '@aepkit/envelope/internal';
import { defined } from '@aepkit/utils';

/** How much content Events may have. */
export interface CeilingOptions {
  /**
   * Highest capture level of all Events. If you do not set it: `metadata`, but `redacted` for
   * `attention`, so that people can read questions (AEP-0003 §9.1).
   */
  readonly ceiling?: Capture | undefined;
  /**
   * Per-category levels that override `ceiling`: `{ tool: 'none' }`. The category is the first part
   * of a type, or the part after `x.{vendor}`.
   */
  readonly ceilings?: Readonly<Partial<Record<string, Capture>>> | undefined;
}

/** Ceilings with their defaults. */
export interface Ceilings {
  readonly ceiling: Capture;
  readonly ceilings: Readonly<Record<string, Capture>>;
}

/** Returns ceilings with their defaults filled in. Throws RangeError for an unknown level. */
export function resolveCeilings({ ceiling, ceilings = {} }: CeilingOptions): Ceilings {
  const defaults: Ceilings =
    ceiling === undefined
      ? { ceiling: 'metadata', ceilings: { attention: 'redacted' } }
      : { ceiling, ceilings: {} };
  const levels = { ...defaults.ceilings, ...defined(ceilings) } as Ceilings['ceilings'];
  if (![defaults.ceiling, ...Object.values(levels)].every(isCapture)) {
    throw new RangeError(`a ceiling must be one of ${CAPTURES.join(', ')}`);
  }
  return { ...defaults, ceilings: levels };
}

/** Returns the ceiling of an Event type. */
export function ceilingOf(ceilings: Ceilings, type: string): Capture {
  return ceilingIn(ceilings, categoryOf(type));
}

function ceilingIn({ ceiling, ceilings }: Ceilings, category: string): Capture {
  return (Object.hasOwn(ceilings, category) ? ceilings[category] : undefined) ?? ceiling;
}

/** Returns the lower of two capture levels. */
export function lowerLevel(one: Capture, other: Capture): Capture {
  return captureRank(one) < captureRank(other) ? one : other;
}

/** Returns the lower of two ceilings for each category. */
export function lowerCeilings(one: Ceilings, other: Ceilings): Ceilings {
  const categories = Object.keys({ ...one.ceilings, ...other.ceilings });
  return {
    ceiling: lowerLevel(one.ceiling, other.ceiling),
    ceilings: Object.fromEntries(
      categories.map((category) => [
        category,
        lowerLevel(ceilingIn(one, category), ceilingIn(other, category)),
      ]),
    ),
  };
}

/** Returns the category of a type: its first part, or the third of a vendor type. */
export function categoryOf(type: string): string {
  const segments = type.split('.', 3);
  return (segments[0] === 'x' ? segments[2] : segments[0]) ?? '';
}
