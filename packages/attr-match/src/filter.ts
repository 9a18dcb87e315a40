import {
  ATTRIBUTE_DEFAULTS,
  attributeValue,
  type Clause,
  everyClause,
  type FilterPredicate,
  type FilterScalar,
  type FilterSource,
  readMember,
  scalarKind,
} from './clause.js';

/**
 * An immutable, compiled filter (AEP-0003 §6), as returned by `compileFilter` and `parseFilter`.
 */
export interface Filter {
  /**
   * Whether an Event, or any other record, matches. Uses the capture level of the Event as
   * received, not the level to which it is lowered for a consumer.
   */
  matches(event: object): boolean;
  /** Like `matches`, but gives a reason for each member. */
  explain(event: object): Explanation;
  /**
   * The only sessions that can match, if the filter names any, otherwise `undefined`. A replay can
   * skip all others.
   */
  readonly sessions: ReadonlySet<string> | undefined;
  /**
   * The normalized, frozen filter: keys and values are sorted, duplicates removed, and single
   * values unwrapped.
   */
  readonly source: FilterSource;
  /**
   * The normal form as JSON text, with exact integers. Filters that differ only in order or
   * duplicates have the same text.
   */
  readonly text: string;
}

/** Keeps each filter's clauses out of its public shape, but available to `FilterIndex`. */
const clausesByFilter = new WeakMap<Filter, readonly Clause[]>();

export function createFilter(unsortedClauses: readonly Clause[]): Filter {
  const clauses = unsortedClauses.toSorted((a, b) => (a.key < b.key ? -1 : 1));
  const source = Object.create(null) as Record<string, FilterPredicate>;
  for (const clause of clauses) source[clause.key] = clause.predicate;
  const matches = everyClause(clauses);
  const filter: Filter = Object.freeze({
    matches,
    explain: (event: object) => ({
      matches: matches(event),
      clauses: clauses.map((clause) => explainClause(clause, event)),
    }),
    sessions: namedSessions(clauses),
    source: Object.freeze(source),
    text: stringifyFilter(source),
  });
  clausesByFilter.set(filter, clauses);
  return filter;
}

function namedSessions(clauses: readonly Clause[]): ReadonlySet<string> | undefined {
  const clause = clauses.find(({ key }) => key === 'session');
  if (clause === undefined) return undefined;
  return new Set([...clause.values].filter((value) => typeof value === 'string'));
}

/**
 * Returns the clauses of a filter.
 *
 * @throws TypeError for objects that this module did not create
 */
export function clausesOf(filter: Filter): readonly Clause[] {
  const clauses = clausesByFilter.get(filter);
  if (clauses === undefined) {
    throw new TypeError('create the filter with compileFilter or parseFilter');
  }
  return clauses;
}

function stringifyFilter(source: FilterSource): string {
  const members = Object.entries(source).map(
    ([key, predicate]) => `${JSON.stringify(key)}:${stringifyPredicate(predicate)}`,
  );
  return `{${members.join(',')}}`;
}

function stringifyPredicate(predicate: FilterPredicate): string {
  if (Array.isArray(predicate)) return `[${predicate.map(stringifyPredicate).join(',')}]`;
  return typeof predicate === 'bigint' ? predicate.toString() : JSON.stringify(predicate);
}

/**
 * Why one member did or didn't match.
 *
 * - `equal`: the value is one of those in the filter.
 * - `pattern`: the type matches a pattern.
 * - `in-range`, `out-of-range`: the severity is within the bounds, or not.
 * - `absent`: the Event does not have the attribute, and there is no default.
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
  /** The Event's value, or `undefined` if it has none. */
  readonly actual: FilterScalar | undefined;
  /** Whether `actual` is a default (AEP-0003 §6.2.5). */
  readonly defaulted: boolean;
}

/** Why a filter did or didn't match an Event, with one entry per member, sorted by key. */
export interface Explanation {
  readonly matches: boolean;
  readonly clauses: readonly ClauseExplanation[];
}

function explainClause(clause: Clause, event: object): ClauseExplanation {
  const { key, predicate: expected } = clause;
  const actual = attributeValue(event, key);
  const matches = clause.test(event);
  const defaulted =
    ATTRIBUTE_DEFAULTS.has(key) &&
    (!Object.hasOwn(event, key) || readMember(event, key) === undefined);
  return {
    key,
    matches,
    reason: clauseReason(clause, matches, actual),
    expected,
    actual,
    defaulted,
  };
}

function clauseReason(
  clause: Clause,
  matches: boolean,
  actual: FilterScalar | undefined,
): ClauseReason {
  const isRange = typeof clause.predicate === 'object' && !Array.isArray(clause.predicate);
  if (actual === undefined) return 'absent';
  if (isRange) return matches ? 'in-range' : 'out-of-range';
  if (matches) return clause.values.has(actual) ? 'equal' : 'pattern';
  const kinds = new Set([...clause.values, ...clause.prefixes].map(scalarKind));
  return kinds.has(scalarKind(actual)) ? 'different-value' : 'different-type';
}
