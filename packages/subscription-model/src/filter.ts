import type { JsonValue } from '@aepkit/envelope';

import { type DeliveryMode, isControlType, isMessageType, type Routable } from './message.js';
import type { TypePattern } from './type-pattern.js';

const FIELDS = [
  'types',
  'source',
  'target',
  'topic',
  'session_id',
  'conversation_id',
  'task_id',
] as const;

/**
 * A filter field, which is compared with the message field of the same name, or with `type` for
 * `types` (§2).
 */
export type FilterField = (typeof FIELDS)[number];

/** All filter fields, in the order of §2. */
export const FILTER_FIELDS: readonly FilterField[] = Object.freeze(FIELDS);

/**
 * A request needs at least one of these fields. The draft does not accept a session, conversation
 * or task id alone (§2.2).
 */
export const CRITERIA: readonly FilterField[] = Object.freeze([
  'types',
  'source',
  'target',
  'topic',
] as const);

/** A filter as written: the payload of `subscription.requested` (§2, §3.1). */
export interface FilterSource extends Readonly<
  Partial<Record<FilterField, string | readonly string[]>>
> {
  /** Opaque position after which the replay starts (§5, S-O15). */
  readonly from_cursor?: string;
  /** Requested delivery mode (§4). */
  readonly delivery_mode?: DeliveryMode;
  /** Other fields are stored and ignored (S-O10). */
  readonly [other: string]: JsonValue | readonly string[] | undefined;
}

/** A compiled filter field. */
export interface FilterClause {
  readonly field: FilterField;
  /** Values to compare. For `types`, the patterns without a wildcard. */
  readonly values: ReadonlySet<string>;
  /** Patterns with a wildcard. Only for `types`. */
  readonly patterns: readonly TypePattern[];
}

/** A compiled, immutable filter (§2). Created by `compileFilter` or `parseFilter`. */
export interface Filter {
  /** Returns whether all fields match (§2.2). A filter without fields matches nothing. */
  matches(event: Routable): boolean;
  /** Returns the same result with a reason for each field. */
  explain(event: Routable): Explanation;
  /** Compiled fields, in the order of §2. */
  readonly clauses: readonly FilterClause[];
  /** A frozen copy of the original filter, including ignored fields (§3.2). */
  readonly source: FilterSource;
  /** Position after which the replay starts (§5). */
  readonly fromCursor: string | undefined;
  /** Requested delivery mode. `best_effort` if the filter names none (S-O12). */
  readonly mode: DeliveryMode;
  /** Approximate size of `source` in bytes. */
  readonly bytes: number;
}

/** Returns a field's values or patterns as written, or `undefined` if the filter lacks it. */
export function valuesOf({ source }: Filter, field: FilterField): readonly string[] | undefined {
  const value = source[field];
  return typeof value === 'string' ? [value] : value;
}

/** Returns a reason if none of a filter's patterns fits an event that can be published (S-O39). */
export function canMatchMessages(filter: Filter): true | string {
  const examples = valuesOf(filter, 'types')?.map((pattern) =>
    pattern.replace(/\*$/, 'a.a').replaceAll('*', 'a'),
  );
  if (examples?.some((type) => isMessageType(type) && !isControlType(type)) !== false) return true;
  return "types can never match, because an event's type has at least two segments of a-z, 0-9 and _, and doesn't start with session, subscription, capabilities or event";
}

/** Returns the message field that a filter field is compared with (§2). */
export function fieldOf(event: Routable, field: FilterField): string | undefined {
  return field === 'types' ? event.type : event[field];
}

/**
 * Returns whether one of the values matches (§2). A field that is missing in the event never
 * matches (S-O8).
 */
export function clauseMatches({ field, values, patterns }: FilterClause, event: Routable): boolean {
  const value = fieldOf(event, field);
  if (value === undefined) return false;
  return (
    values.has(value) || (patterns.length > 0 && patterns.some((pattern) => pattern.matches(value)))
  );
}

/**
 * How the event's value compares with a filter field: `equal` to a value, matching a `pattern`,
 * `absent`, or `different` from all of them.
 */
export type ClauseReason = 'equal' | 'pattern' | 'absent' | 'different';

/** The result for one field. */
export interface ClauseExplanation {
  readonly field: FilterField;
  readonly matches: boolean;
  readonly reason: ClauseReason;
  /** The value in the event. */
  readonly actual: string | undefined;
  /** The matching value or pattern. */
  readonly by: string | undefined;
}

/** Why a filter does or doesn't match an event. */
export interface Explanation {
  readonly matches: boolean;
  /**
   * One result per field of the filter. Empty if the filter is empty and so matches nothing (§2.2).
   */
  readonly clauses: readonly ClauseExplanation[];
}

export function explainClauses(clauses: readonly FilterClause[], event: Routable): Explanation {
  const explanations = clauses.map((clause) => explainClause(clause, event));
  return {
    matches: explanations.length > 0 && explanations.every(({ matches }) => matches),
    clauses: explanations,
  };
}

function explainClause(
  { field, values, patterns }: FilterClause,
  event: Routable,
): ClauseExplanation {
  const actual = fieldOf(event, field);
  if (actual === undefined) {
    return { field, matches: false, reason: 'absent', actual, by: undefined };
  }
  if (values.has(actual)) return { field, matches: true, reason: 'equal', actual, by: actual };
  const by = patterns.find((pattern) => pattern.matches(actual))?.text;
  return {
    field,
    matches: by !== undefined,
    reason: by === undefined ? 'different' : 'pattern',
    actual,
    by,
  };
}
