// A clause is one member of a filter, such as `"agent": ["a", "b"]`.
import type { Severity } from '@aepkit/envelope';
import { DEFAULT_CAPTURE, DEFAULT_EPOCH, DEFAULT_SEVERITY } from '@aepkit/envelope/internal';

/** A string, an integer or a boolean. Integers beyond ±(2^53−1) are bigints. */
export type FilterScalar = string | number | bigint | boolean;

/** Inclusive bounds on `severity` (AEP-0003 §6.2.4). At least one is set. */
export interface SeverityRange {
  readonly gte?: Severity;
  readonly lte?: Severity;
}

/** What an attribute must match: a scalar, one of several scalars, or a `severity` range. */
export type FilterPredicate = FilterScalar | readonly FilterScalar[] | SeverityRange;

/** A filter as data (AEP-0003 §6.1). Every member must match. `{}` matches every Event. */
export type FilterSource = Readonly<Record<string, FilterPredicate>>;

/**
 * Normalizes a JSON scalar so that `===` and `Map` compare its type and exact value (AEP-0003
 * §6.2.2). Integers beyond ±(2^53−1) become bigints, and non-scalars become `undefined`.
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

/** Reads a property, whether own or inherited. */
export function readMember(event: object, key: string): unknown {
  return (event as Readonly<Record<string, unknown>>)[key];
}

/**
 * Returns an attribute's value, falling back to its default. Inherited properties don't count, so a
 * filter on `constructor` only matches Events that really have that attribute.
 */
export function attributeValue(event: object, key: string): FilterScalar | undefined {
  const value = Object.hasOwn(event, key) ? readMember(event, key) : undefined;
  return value === undefined ? ATTRIBUTE_DEFAULTS.get(key) : canonicalScalar(value);
}

/**
 * One compiled member of a filter. A severity comparison is stored as the set of levels within its
 * bounds.
 */
export interface Clause {
  readonly key: string;
  /** The normalized predicate: sorted, deduplicated, and unwrapped if there's only one value. */
  readonly predicate: FilterPredicate;
  /** The values that match. */
  readonly values: ReadonlySet<FilterScalar>;
  /** The `p` of each pattern `p.*`. Only for `type`. */
  readonly prefixes: readonly string[];
  readonly test: EventTest;
}

export type EventTest = (event: object) => boolean;

/** A type's tokens (AEP-0001 §6), then `.*`. Vendor tokens may contain a hyphen. */
const PATTERN = /^([a-z0-9_-]+(?:\.[a-z0-9_-]+)*)\.\*$/;

/**
 * Returns the `p` of a type pattern `p.*` (AEP-0003 §6.2.3), or `undefined` for anything else,
 * including a bare `*`.
 */
export function patternPrefix(text: string): string | undefined {
  return PATTERN.exec(text)?.[1];
}

/** Completes a clause with its test. */
export function createClause(parts: Omit<Clause, 'test'>): Clause {
  return { ...parts, test: createTest(parts) };
}

/** Has a fast path for the common case of a single string. */
function createTest({ key, values, prefixes }: Omit<Clause, 'test'>): EventTest {
  if (prefixes.length > 0) return createTypeTest(values, prefixes);
  const [firstValue] = values;
  if (values.size === 1 && typeof firstValue === 'string' && !ATTRIBUTE_DEFAULTS.has(key)) {
    return (event) => readMember(event, key) === firstValue && Object.hasOwn(event, key);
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

/** Combines clauses with AND. An empty list matches everything. */
export function everyClause(clauses: readonly Clause[]): EventTest {
  const tests = clauses.map((clause) => clause.test);
  // Most filters have one or two clauses, and are faster without the loop.
  const [first = () => true, second] = tests;
  if (second === undefined) return first;
  if (tests.length === 2) return (event) => first(event) && second(event);
  return (event) => tests.every((test) => test(event));
}
