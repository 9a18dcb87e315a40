import { type AepEvent, type WireEvent } from '@aepkit/envelope';
import { checkUnwrapped } from '@aepkit/envelope/internal';

import { type Clause, everyClause, type FilterPredicate, type FilterSource } from './clause.js';
import { explainClause, type Explanation } from './explain.js';

/** Any record but a `WireEvent`, whose attributes are one level down. */
export type Unwrapped<T> =
  | (T extends WireEvent ? T['event'] : T)
  // These are for generic callers, where TypeScript can't decide that condition.
  | AepEvent
  | (object & { readonly json?: never });

/**
 * An immutable, compiled filter (AEP-0003 §6), as returned by `compileFilter` and `parseFilter`.
 *
 * A filter that can never match, such as `{ "epoch": "0" }`, is still valid.
 */
export interface Filter {
  /**
   * Whether an Event, or any other record, matches. Uses the capture level of the Event as
   * received, not the level to which it is lowered for a consumer.
   */
  matches<T extends object>(event: Unwrapped<T>): boolean;
  /** Like `matches`, but gives a reason for each member. */
  explain<T extends object>(event: Unwrapped<T>): Explanation;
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

/** Creates the filter that matches if all of the clauses do. */
export function createFilter(unsortedClauses: readonly Clause[]): Filter {
  const clauses = unsortedClauses.toSorted((a, b) => (a.key < b.key ? -1 : 1));
  const source = Object.create(null) as Record<string, FilterPredicate>;
  for (const clause of clauses) source[clause.key] = clause.predicate;
  const matches = everyClause(clauses);
  const filter: Filter = Object.freeze({
    matches,
    explain: (event: object) => {
      checkUnwrapped(event);
      return {
        matches: matches(event),
        clauses: clauses.map((clause) => explainClause(clause, event)),
      };
    },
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
