import { type EventFilter, SEVERITIES, type Severity } from '@aepkit/envelope';
import {
  CORE_ATTRIBUTES,
  isExtensionName,
  isSeverity,
  severityRank,
} from '@aepkit/envelope/internal';
import { defined, isPlainObject, memberPath } from '@aepkit/utils';

import {
  canonicalScalar,
  type Clause,
  createClause,
  type FilterScalar,
  patternPrefix,
  scalarKind,
  type SeverityRange,
} from './clause.js';
import { FilterError, type FilterErrorCode } from './errors.js';
import { createFilter, type Filter } from './filter.js';
import { Budget, type FilterLimits } from './limits.js';

const MAX_KEYS = 64;

/**
 * Core attributes that a filter cannot use (AEP-0003 §6.2.1). `seq` is for resuming, `traceparent`
 * is only passed on, and routing never reads `data`.
 */
const NOT_FILTERABLE: ReadonlySet<string> = new Set(['time', 'seq', 'aep', 'traceparent', 'data']);

/** Allows `unknown`, `object` and records, but no literal, which could hide a misspelled key. */
type Untyped<T> = object extends Required<T> ? unknown : string extends keyof T ? unknown : never;

/**
 * Compiles a filter whose keys aren't known to TypeScript, such as parsed configuration.
 *
 * @throws {@link FilterError} if any part of the filter is invalid
 */
export function compileFilter<T>(filter: T & Untyped<T>, limits?: FilterLimits): Filter;
/**
 * Compiles an `attr-match` filter (AEP-0003 §6) from a JSON value or from an object built in code.
 * Use bigints for integers beyond ±(2^53−1). Only own properties count. A member that's
 * `undefined` is invalid, so that a failed lookup can't match everyone's Events.
 *
 * A misspelled key is a type error. Declare extension attributes with the type argument:
 * `compileFilter<'region'>({ region: 'eu' })`.
 *
 * @throws {@link FilterError} if any part of the filter is invalid, whatever its type says
 *
 * @example
 * ```ts
 * const filter = compileFilter({ type: ['error.*', 'tool.denied'], severity: { gte: 'warning' } });
 * filter.matches(event);
 * ```
 */
export function compileFilter<Extension extends string = never>(
  filter: EventFilter &
    Partial<Readonly<Record<NoInfer<Extension>, FilterScalar | readonly FilterScalar[]>>>,
  limits?: FilterLimits,
): Filter;
export function compileFilter(filter: unknown, limits?: FilterLimits): Filter {
  return compileValue(filter, limits);
}

/** {@link compileFilter} without the static type check. */
export function compileValue(value: unknown, limits: FilterLimits = {}): Filter {
  const budget = new Budget(limits);
  // Inherited properties would be dropped silently, and the filter would match more than it should.
  if (!isPlainObject(value)) reject('not-an-object', '$', 'a filter must be a plain JSON object');
  const keys = Reflect.ownKeys(value);
  if (keys.length > MAX_KEYS) {
    reject('too-many-keys', '$', `more than ${MAX_KEYS} keys`);
  }
  return createFilter(keys.map((key) => compileMember(key, value, budget)));
}

/** Where in a filter a value is being compiled. */
interface Place {
  readonly key: string;
  readonly path: string;
  readonly budget: Budget;
}

function compileMember(
  key: string | symbol,
  filter: Record<string, unknown>,
  budget: Budget,
): Clause {
  if (typeof key === 'symbol') {
    reject('invalid-key', '$', 'a symbol cannot be the name of an attribute');
  }
  const path = memberPath(key);
  budget.spendBytes(key, path);
  if (NOT_FILTERABLE.has(key)) {
    reject('not-filterable', path, `this attribute is not filterable. ${listKeys()}`);
  }
  if (!CORE_ATTRIBUTES.includes(key) && !isExtensionName(key)) {
    reject('invalid-key', path, `this is not a valid attribute name. ${listKeys()}`);
  }
  return compilePredicate(filter[key], { key, path, budget });
}

function compilePredicate(predicate: unknown, place: Place): Clause {
  const { key, path, budget } = place;
  if (predicate === undefined) {
    reject('invalid-predicate', path, 'is undefined. To match any value, leave it out');
  }
  if (Array.isArray(predicate)) {
    if (predicate.length === 0) reject('empty-inclusion', path, 'the array must not be empty');
    budget.spendValues(predicate.length, path);
    const scalars = Array.from(predicate, (element: unknown, index) =>
      readScalar(element, { ...place, path: `${path}[${index}]` }),
    );
    return compileList(key, scalars);
  }
  if (isPlainObject(predicate)) {
    if (key !== 'severity') {
      reject(misplacedObjectCode(predicate), path, 'only severity can have a comparison');
    }
    return compileRange(predicate, path);
  }
  budget.spendValues(1, path);
  return compileList(key, [readScalar(predicate, place)]);
}

function readScalar(value: unknown, place: Place): FilterScalar {
  const { path, budget } = place;
  if (isPlainObject(value)) {
    reject(misplacedObjectCode(value), path, 'an object is not allowed inside an array');
  }
  const scalar = canonicalScalar(value);
  if (scalar === undefined) {
    reject('invalid-predicate', path, 'must be a string, an integer or a boolean');
  }
  if (typeof value === 'number' && !Number.isSafeInteger(value)) {
    // The number may have been rounded, which could make two different integers match (AEP-0003
    // §6.2.2).
    reject(
      'inexact-integer',
      path,
      'pass an integer beyond ±(2^53−1) as a bigint, or use parseFilter',
    );
  }
  if (typeof scalar === 'bigint') budget.spendBytes(scalar.toString(), path);
  if (typeof scalar === 'string') checkString(scalar, place);
  return scalar;
}

function checkString(text: string, { key, path, budget }: Place): void {
  budget.spendBytes(text, path);
  if (!text.isWellFormed()) reject('invalid-predicate', path, 'contains a lone surrogate');
  if (!text.includes('*')) return;
  if (key !== 'type') reject('pattern-not-allowed', path, 'only type can have a pattern');
  if (patternPrefix(text) === undefined) {
    reject('invalid-pattern', path, 'a pattern must be a type prefix followed by .*');
  }
}

function compileList(key: string, elements: readonly FilterScalar[]): Clause {
  const scalars = [...new Set(elements)].sort(compareScalars);
  const prefixes: string[] = [];
  const values = new Set<FilterScalar>();
  for (const scalar of scalars) {
    const prefix = patternPrefix(String(scalar));
    if (prefix === undefined) values.add(scalar);
    else prefixes.push(prefix);
  }

  const [first, ...others] = scalars;
  const predicate = first !== undefined && others.length === 0 ? first : Object.freeze(scalars);
  return createClause({ key, predicate, values, prefixes });
}

function readBounds(range: Record<string, unknown>, path: string): SeverityRange {
  const bounds: { gte?: Severity; lte?: Severity } = {};
  const operators = Reflect.ownKeys(range);
  for (const operator of operators) {
    const operatorPath = typeof operator === 'symbol' ? path : memberPath(operator, path);
    if (operator !== 'gte' && operator !== 'lte') {
      reject('invalid-comparison', operatorPath, 'the operator must be gte or lte');
    }
    const level = range[operator];
    if (!isSeverity(level)) {
      reject('invalid-comparison', operatorPath, `must be one of ${SEVERITIES.join(', ')}`);
    }
    bounds[operator] = level;
  }
  if (operators.length === 0) {
    reject('invalid-comparison', path, 'a comparison needs gte, lte or both');
  }
  return bounds;
}

function compileRange(range: Record<string, unknown>, path: string): Clause {
  const { gte, lte } = readBounds(range, path);
  // Use a fixed key order, so that equivalent filters have the same text.
  const predicate: SeverityRange = defined({ gte, lte });
  // If `gte` is above `lte`, the set is empty. Such a filter is valid and matches nothing (AEP-0003
  // §6).
  const minRank = severityRank(gte ?? 'debug');
  const maxRank = severityRank(lte ?? 'critical');
  const values = new Set(SEVERITIES.slice(minRank, maxRank + 1));
  return createClause({
    key: 'severity',
    predicate: Object.freeze(predicate),
    values,
    prefixes: [],
  });
}

/** Sorts different scalars by their JSON type, then by value. */
function compareScalars(a: FilterScalar, b: FilterScalar): number {
  const isBefore = scalarKind(a) === scalarKind(b) ? a < b : scalarKind(a) < scalarKind(b);
  return isBefore ? -1 : 1;
}

function misplacedObjectCode(value: object): FilterErrorCode {
  return Object.hasOwn(value, 'gte') || Object.hasOwn(value, 'lte')
    ? 'comparison-not-allowed'
    : 'invalid-predicate';
}

function listKeys(): string {
  const keys = CORE_ATTRIBUTES.filter((key) => !NOT_FILTERABLE.has(key));
  return `Use ${keys.join(', ')} or an extension`;
}

function reject(code: FilterErrorCode, path: string, detail: string): never {
  throw new FilterError(code, path, detail);
}
