import { EnvelopeError, type EventFilter, SEVERITIES, type Severity } from '@aepkit/envelope';
import {
  CORE_ATTRIBUTES,
  isExtensionName,
  isSeverity,
  parseJson,
  severityRank,
} from '@aepkit/envelope/helpers';
import { defined, isPlainObject, memberPath, resolveLimits, utf8Length } from '@aepkit/utils';

import {
  canonicalScalar,
  type Clause,
  createClauseTest,
  type FilterScalar,
  scalarKind,
  type SeverityRange,
} from './clause.js';
import { FilterError, type FilterErrorCode } from './errors.js';
import { createFilter, type Filter } from './filter.js';

/** Size limits for a filter. `Infinity` disables a limit. */
export interface FilterLimits {
  /**
   * Maximum size of the filter text in UTF-8 bytes; `compileFilter` counts keys, strings and
   * bigints. A larger filter is rejected as `too-large`.
   *
   * @defaultValue 65_536 (64 KiB)
   */
  readonly maxTextBytes?: number;
  /**
   * Maximum total number of values and patterns. A filter with more is rejected as
   * `too-many-values`.
   *
   * @defaultValue 1_000
   */
  readonly maxValues?: number;
}

const MAX_KEYS = 64;

const DEFAULT_LIMITS: Required<FilterLimits> = {
  maxTextBytes: 65_536,
  maxValues: 1_000,
};

/**
 * Core attributes that a filter cannot use (AEP-0003 §6.2.1). `seq` is for resuming, `traceparent`
 * is only passed on, and routing never reads `data`.
 */
const NOT_FILTERABLE: ReadonlySet<string> = new Set(['time', 'seq', 'aep', 'traceparent', 'data']);

/**
 * Compiles an `attr-match` filter (AEP-0003 §6) from a JSON value or from an object built in code.
 * Use bigints for integers beyond ±(2^53−1). Only own properties count.
 *
 * A misspelt key does not compile. Declare extension attributes with the type argument:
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
  limits: FilterLimits = {},
): Filter {
  return compileValue(filter, limits);
}

/** {@link compileFilter} without the static type check. */
export function compileValue(value: unknown, limits: FilterLimits = {}): Filter {
  const budget = { ...resolveLimits(limits, DEFAULT_LIMITS), bytes: 0, values: 0 };
  // Inherited properties would be dropped silently, and the filter would match more than it should.
  if (!isPlainObject(value)) reject('not-an-object', '$', 'a filter must be a plain JSON object');
  const keys = Reflect.ownKeys(value);
  if (keys.length > MAX_KEYS) {
    reject('too-many-keys', '$', `more than ${MAX_KEYS} keys`);
  }
  return createFilter(keys.map((key) => compileMember(key, value, budget)));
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
  countBytes(budget, key, path);
  if (NOT_FILTERABLE.has(key)) {
    reject('not-filterable', path, 'this core attribute is not filterable');
  }
  if (!CORE_ATTRIBUTES.includes(key) && !isExtensionName(key)) {
    reject('invalid-key', path, 'neither a filterable core attribute nor a valid extension name');
  }
  return compilePredicate(key, filter[key], path, budget);
}

function compilePredicate(key: string, predicate: unknown, path: string, budget: Budget): Clause {
  if (Array.isArray(predicate)) {
    const length = predicate.length;
    if (length === 0) reject('empty-inclusion', path, 'the array must not be empty');
    countValues(budget, length, path);
    const scalars = Array.from(predicate, (element: unknown, index) =>
      readScalar(key, element, `${path}[${index}]`, budget),
    );
    return compileList(key, scalars);
  }
  if (isPlainObject(predicate)) {
    if (key !== 'severity') {
      reject(misplacedObjectCode(predicate), path, 'only severity can have a comparison');
    }
    return compileRange(predicate, path);
  }
  countValues(budget, 1, path);
  return compileList(key, [readScalar(key, predicate, path, budget)]);
}

function readScalar(key: string, value: unknown, path: string, budget: Budget): FilterScalar {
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
  if (typeof scalar === 'bigint') countBytes(budget, scalar.toString(), path);
  if (typeof scalar === 'string') {
    countBytes(budget, scalar, path);
    if (!scalar.isWellFormed()) reject('invalid-predicate', path, 'contains a lone surrogate');
    if (scalar.includes('*') && key !== 'type') {
      reject('pattern-not-allowed', path, 'only type can have a pattern');
    }
    if (scalar.includes('*') && patternPrefix(scalar) === undefined) {
      reject('invalid-pattern', path, 'a pattern must be a type prefix followed by .*');
    }
  }
  return scalar;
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
  return { key, predicate, values, prefixes, test: createClauseTest(key, values, prefixes) };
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
    if (!isSeverity(level)) reject('invalid-comparison', operatorPath, 'unknown severity');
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
  return {
    key: 'severity',
    predicate: Object.freeze(predicate),
    values,
    prefixes: [],
    test: createClauseTest('severity', values, []),
  };
}

/** The limits of one filter, and how much of them it has used so far. */
interface Budget extends Required<FilterLimits> {
  bytes: number;
  values: number;
}

function countBytes(budget: Budget, text: string, path: string): void {
  // Each UTF-16 unit takes at least one byte, so an overlong string doesn't need to be scanned.
  budget.bytes += text.length > budget.maxTextBytes ? text.length : utf8Length(text);
  if (budget.bytes > budget.maxTextBytes) {
    reject('too-large', path, `more than ${budget.maxTextBytes} bytes`);
  }
}

function countValues(budget: Budget, count: number, path: string): void {
  budget.values += count;
  if (budget.values > budget.maxValues) {
    reject('too-many-values', path, `more than ${budget.maxValues} values`);
  }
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

function reject(code: FilterErrorCode, path: string, detail: string): never {
  throw new FilterError(code, path, detail);
}

/**
 * Compiles an `attr-match` filter from JSON text, such as the decoded `filter` parameter of an SSE
 * request. The text is parsed as strictly as an Event: duplicate members are rejected, and integers
 * stay exact.
 *
 * @throws {@link FilterError} if the text isn't strict JSON, or the filter is invalid
 */
export function parseFilter(text: string, limits: FilterLimits = {}): Filter {
  const { maxTextBytes } = resolveLimits(limits, DEFAULT_LIMITS);
  return compileValue(readJson(text, maxTextBytes), limits);
}

function readJson(text: string, maxBytes: number): unknown {
  try {
    return parseJson(text, { maxBytes, maxDepth: MAX_FILTER_DEPTH, bigints: true });
  } catch (error) {
    if (!(error instanceof EnvelopeError)) throw error;
    if (error.code === 'too-large') {
      throw new FilterError('too-large', '$', `more than ${maxBytes} bytes`, { cause: error });
    }
    if (error.code === 'duplicate-member') {
      throw new FilterError('duplicate-key', error.path, 'the member occurs twice', {
        cause: error,
      });
    }
    throw new FilterError('invalid-json', error.path, `not strict JSON (${error.code})`, {
      cause: error,
    });
  }
}

// Valid filters are only two levels deep, but allowing more gives more specific errors.
const MAX_FILTER_DEPTH = 16;

// Tokens of a type, separated by dots (AEP-0001 §6), then `.*`. Vendor tokens may contain a hyphen.
const PATTERN = /^([a-z0-9_-]+(?:\.[a-z0-9_-]+)*)\.\*$/;

/**
 * Returns the `p` of a type pattern `p.*` (AEP-0003 §6.2.3), or `undefined` for anything else,
 * including a bare `*`.
 */
export function patternPrefix(text: string): string | undefined {
  return PATTERN.exec(text)?.[1];
}
