import type { AepEvent } from '@aepkit/envelope';

import { ATTRIBUTE_DEFAULTS, attributeValue, type Clause, everyClause, type FilterPredicate, type FilterScalar, type FilterSource, scalarKind } from './clause.js';

/** A compiled `attr-match` filter (AEP-0003 §6). Immutable. Create it with `compileFilter` or `parseFilter`. */
export interface Filter {
  /** Whether the Event matches. Uses the capture level of the Event as received, not that of a ceiling. */
  matches(event: AepEvent): boolean;
  /** Returns the same result, with a reason for each member. */
  explain(event: AepEvent): Explanation;
  /** The only sessions that can match, if the filter names any, otherwise `undefined`. A replay can skip all others. */
  readonly sessions: ReadonlySet<string> | undefined;
  /** The normal form: sorted keys, sorted values without duplicates, a single value without an array. Frozen. */
  readonly source: FilterSource;
  /** The normal form as JSON text, with exact integers. Equivalent filters have the same text. */
  readonly text: string;
  /** Returns the normal form for `JSON.stringify`. Integers are exact if the runtime has `JSON.rawJSON`. */
  toJSON(): unknown;
}

const compiled = new WeakMap<Filter, readonly Clause[]>();

/** Creates a filter from checked clauses. */
export function filterOf(unordered: readonly Clause[]): Filter {
  const clauses = unordered.toSorted((a, b) => compareText(a.key, b.key));
  const source = Object.create(null) as Record<string, FilterPredicate>;
  for (const clause of clauses) source[clause.key] = clause.predicate;
  const pinned = clauses.find((clause) => clause.key === 'session');
  const filter: Filter = Object.freeze({
    matches: everyClause(clauses),
    explain: (event: AepEvent) => explainClauses(clauses, event),
    sessions: pinned === undefined ? undefined : new Set([...pinned.values].filter((value) => typeof value === 'string')),
    source: Object.freeze(source),
    text: sourceText(source),
    toJSON: () => jsonOf(source),
  });
  compiled.set(filter, clauses);
  return filter;
}

/** Returns the clauses of a filter. Throws a `TypeError` for objects that this module did not create. */
export function clausesOf(filter: Filter): readonly Clause[] {
  const clauses = compiled.get(filter);
  if (clauses === undefined) throw new TypeError('the filter was not created by compileFilter or parseFilter');
  return clauses;
}

/** Compares by code unit, so the order is the same everywhere. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function sourceText(source: FilterSource): string {
  const members = Object.entries(source).map(([key, predicate]) => `${JSON.stringify(key)}:${predicateText(predicate)}`);
  return `{${members.join(',')}}`;
}

function predicateText(predicate: FilterPredicate): string {
  if (isList(predicate)) return `[${predicate.map(predicateText).join(',')}]`;
  return typeof predicate === 'bigint' ? predicate.toString() : JSON.stringify(predicate);
}

function jsonOf(source: FilterSource): unknown {
  return Object.fromEntries(
    Object.entries(source).map(([key, value]) => [key, isList(value) ? value.map(rawInteger) : rawInteger(value)]),
  );
}

function rawInteger(value: FilterPredicate): unknown {
  const { rawJSON } = JSON as { rawJSON?: (text: string) => unknown };
  return typeof value === 'bigint' && rawJSON !== undefined ? rawJSON(value.toString()) : value;
}

function isList(predicate: FilterPredicate): predicate is readonly FilterScalar[] {
  return Array.isArray(predicate);
}

/**
 * Reason of the result for one member.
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

/** Result of one member of a filter for one Event. */
export interface ClauseExplanation {
  readonly key: string;
  readonly matches: boolean;
  readonly reason: ClauseReason;
  /** The value in the filter, in normal form. */
  readonly expected: FilterPredicate;
  /** The value of the Event, or `undefined` if it has none. */
  readonly actual: FilterScalar | undefined;
  /** Whether `actual` is a default (AEP-0003 §6.2.5). */
  readonly defaulted: boolean;
}

/** Result of a filter for one Event, with all members in the order of the normal form. */
export interface Explanation {
  readonly matches: boolean;
  readonly clauses: readonly ClauseExplanation[];
}

/** Tests every clause, also after one has failed. */
function explainClauses(clauses: readonly Clause[], event: AepEvent): Explanation {
  const explained = clauses.map((clause) => explainClause(clause, event));
  return { matches: explained.every((clause) => clause.matches), clauses: explained };
}

function explainClause(clause: Clause, event: AepEvent): ClauseExplanation {
  const { key, predicate: expected } = clause;
  const actual = attributeValue(event, key);
  const matches = clause.test(event);
  const defaulted = ATTRIBUTE_DEFAULTS.has(key) && (!Object.hasOwn(event, key) || event[key] === undefined);
  return { key, matches, reason: reasonOf(clause, matches, actual), expected, actual, defaulted };
}

function reasonOf(clause: Clause, matches: boolean, actual: FilterScalar | undefined): ClauseReason {
  const ranged = typeof clause.predicate === 'object' && !Array.isArray(clause.predicate);
  if (actual === undefined) return 'absent';
  if (ranged) return matches ? 'in-range' : 'out-of-range';
  if (matches) return clause.values.has(actual) ? 'equal' : 'pattern';
  const kinds = new Set([...clause.values, ...clause.prefixes].map(scalarKind));
  return kinds.has(scalarKind(actual)) ? 'different-value' : 'different-type';
}
