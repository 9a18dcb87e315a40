// A clause is one member of a filter, such as `"agent": ["a", "b"]`. This file has its types, and
// tests it against an Event.
import type { Severity } from '@aepkit/envelope';
import { DEFAULT_CAPTURE, DEFAULT_EPOCH, DEFAULT_SEVERITY } from '@aepkit/envelope/internal';

/** A string, an integer or a boolean. Integers beyond ±(2^53−1) are bigints. */
export type FilterScalar = string | number | bigint | boolean;

/** Inclusive bounds on `severity` (AEP-0003 §6.2.4). At least one is set. */
export interface SeverityRange {
  readonly gte?: Severity;
  readonly lte?: Severity;
}

/** Value of one member of a filter: a scalar, several of them, or bounds on `severity`. */
export type FilterPredicate = FilterScalar | readonly FilterScalar[] | SeverityRange;

/** A filter as data (AEP-0003 §6.1). Every member must match. `{}` matches every Event. */
export type FilterSource = Readonly<Record<string, FilterPredicate>>;

/**
 * Returns one JavaScript value for each JSON scalar, so that `===` and `Map` compare type and exact
 * value (AEP-0003 §6.2.2). Integers beyond ±(2^53−1) are bigints. Returns `undefined` for anything
 * that is not a scalar.
 */
export function canonicalScalar(value: unknown): FilterScalar | undefined {
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (typeof value !== 'number' || !Number.isInteger(value)) return undefined;
  // Adding 0 turns -0 into 0.
  return Number.isSafeInteger(value) ? value + 0 : BigInt(value);
}

/** Returns the JSON type of a scalar. */
export function scalarKind(scalar: FilterScalar): string {
  return typeof scalar === 'bigint' ? 'number' : typeof scalar;
}

/** Default values of absent attributes (AEP-0003 §6.2.5). */
export const ATTRIBUTE_DEFAULTS: ReadonlyMap<string, FilterScalar> = new Map<string, FilterScalar>([
  ['severity', DEFAULT_SEVERITY],
  ['capture', DEFAULT_CAPTURE],
  ['epoch', DEFAULT_EPOCH],
]);

/** Returns a property of any object, also an inherited one. */
export function readMember(event: object, key: string): unknown {
  return (event as Readonly<Record<string, unknown>>)[key];
}

/**
 * Returns the value of an attribute for matching: its own value, or the default, or `undefined`.
 * Inherited properties are not attributes, so a filter on `constructor` matches no Event
 * that lacks it.
 */
export function attributeValue(event: object, key: string): FilterScalar | undefined {
  const own = Object.hasOwn(event, key) ? readMember(event, key) : undefined;
  return own === undefined ? ATTRIBUTE_DEFAULTS.get(key) : canonicalScalar(own);
}

/**
 * One compiled member of a filter. A severity comparison is stored as the set of levels within its
 * bounds.
 */
export interface Clause {
  readonly key: string;
  /**
   * The value of the member in normal form: sorted, without duplicates, a single value without an
   * array.
   */
  readonly predicate: FilterPredicate;
  /** The values that match. */
  readonly values: ReadonlySet<FilterScalar>;
  /** The `p` of each pattern `p.*`. Only for `type`. */
  readonly prefixes: readonly string[];
  readonly test: EventTest;
}

/** Returns whether an Event matches. */
export type EventTest = (event: object) => boolean;

/**
 * Returns the test of a single clause. A single string, the usual case, gets a faster test with the
 * same result.
 */
export function createClauseTest(
  key: string,
  values: ReadonlySet<FilterScalar>,
  prefixes: readonly string[],
): EventTest {
  if (prefixes.length > 0) return createTypeTest(values, prefixes);
  const [only] = values;
  if (values.size === 1 && typeof only === 'string' && !ATTRIBUTE_DEFAULTS.has(key)) {
    return (event) => readMember(event, key) === only;
  }
  return (event) => {
    const value = attributeValue(event, key);
    return value !== undefined && values.has(value);
  };
}

function createTypeTest(values: ReadonlySet<FilterScalar>, prefixes: readonly string[]): EventTest {
  const starts = prefixes.map((prefix) => `${prefix}.`);
  return (event) => {
    const type = attributeValue(event, 'type');
    return (
      typeof type === 'string' &&
      (values.has(type) || starts.some((start) => type.startsWith(start)))
    );
  };
}

/** Returns a test that is true if every clause matches, also if there is none. */
export function everyClause(clauses: readonly Clause[]): EventTest {
  const tests = clauses.map((clause) => clause.test);
  // Most filters have one or two clauses, and are faster without the loop.
  const [first = () => true, second] = tests;
  if (second === undefined) return first;
  if (tests.length === 2) return (event) => first(event) && second(event);
  return (event) => tests.every((test) => test(event));
}
