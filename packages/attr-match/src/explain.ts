import {
  ATTRIBUTE_DEFAULTS,
  attributeValue,
  type Clause,
  type FilterPredicate,
  type FilterScalar,
  readMember,
  scalarKind,
} from './clause.js';

/**
 * Why one member did or didn't match.
 *
 * - `equal`: the value is one of those in the filter.
 * - `pattern`: the type matches a pattern.
 * - `in-range`, `out-of-range`: the severity is within the bounds, or not.
 * - `absent`: the attribute is missing and has no default, or isn't a string, an integer or a
 *   boolean.
 * - `different-type`: the value has another JSON type than all values in the filter.
 * - `different-value`: the value has the right type, but differs.
 */
export type ClauseReason =
  | 'equal'
  | 'pattern'
  | 'in-range'
  | 'absent'
  | 'different-type'
  | 'different-value'
  | 'out-of-range';

/** How one member of a filter fared against an Event. */
export interface ClauseExplanation {
  readonly key: string;
  readonly matches: boolean;
  readonly reason: ClauseReason;
  /** The filter's normalized value. */
  readonly expected: FilterPredicate;
  /** The Event's value, or `undefined` if it's `absent`. */
  readonly actual: FilterScalar | undefined;
  /** Whether `actual` is a default (AEP-0003 §6.2.5). */
  readonly defaulted: boolean;
}

/** Why a filter did or didn't match an Event, with one entry per member, sorted by key. */
export interface Explanation {
  readonly matches: boolean;
  readonly clauses: readonly ClauseExplanation[];
}

/** Tests an Event against one clause, and gives the reason for the result. */
export function explainClause(clause: Clause, event: object): ClauseExplanation {
  const { key, predicate: expected } = clause;
  const actual = attributeValue(event, key);
  const matches = clause.test(event);
  const defaulted =
    ATTRIBUTE_DEFAULTS.has(key) &&
    (!Object.hasOwn(event, key) || readMember(event, key) === undefined);
  const reason = clauseReason(clause, { matches, actual });
  return { key, matches, reason, expected, actual, defaulted };
}

function clauseReason(
  clause: Clause,
  { matches, actual }: Pick<ClauseExplanation, 'matches' | 'actual'>,
): ClauseReason {
  const isRange = typeof clause.predicate === 'object' && !Array.isArray(clause.predicate);
  if (actual === undefined) return 'absent';
  if (isRange) return matches ? 'in-range' : 'out-of-range';
  if (matches) return clause.values.has(actual) ? 'equal' : 'pattern';
  const kinds = new Set([...clause.values, ...clause.prefixes].map(scalarKind));
  return kinds.has(scalarKind(actual)) ? 'different-value' : 'different-type';
}
