import { EnvelopeError, type JsonValue } from '@aepkit/envelope';
import { parseJson } from '@aepkit/envelope/internal';
import {
  deepFreeze,
  ignoreErrors,
  isObject,
  isPlainObject,
  own,
  resolveLimits,
} from '@aepkit/utils';

import { FilterError } from './errors.js';
import {
  clauseMatches,
  CRITERIA,
  explainClauses,
  type Filter,
  FILTER_FIELDS,
  type FilterClause,
  type FilterField,
} from './filter.js';
import { isDeliveryMode, MAX_DEPTH, type Routable } from './message.js';
import { compilePattern, patternIssue, type TypePattern } from './type-pattern.js';

/** Size limits for a filter. Each is a positive integer or `Infinity`. */
export interface FilterLimits {
  /**
   * Maximum size as JSON text in bytes, including ignored fields.
   *
   * @defaultValue 64 KiB
   */
  readonly maxFilterBytes?: number;
  /**
   * Maximum number of values in all fields.
   *
   * @defaultValue 1_000
   */
  readonly maxValues?: number;
  /**
   * Maximum number of segments in a type pattern.
   *
   * @defaultValue 32
   */
  readonly maxSegments?: number;
}

const DEFAULT_LIMITS = { maxFilterBytes: 65_536, maxValues: 1_000, maxSegments: 32 };

export function resolveFilterLimits(limits: FilterLimits): Required<FilterLimits> {
  return resolveLimits(limits, DEFAULT_LIMITS);
}

export interface CompileOptions extends FilterLimits {
  /**
   * Accepts a filter without a criterion, and invalid type patterns (§2.2, S-O3). `{}` and an
   * invalid pattern then match nothing.
   *
   * @defaultValue false
   */
  readonly lenient?: boolean;
}

/**
 * Compiles a `subscription.requested` payload (§2, §3.1).
 *
 * @throws {@link FilterError} if the filter is invalid
 * @throws RangeError if a limit is invalid
 * @example
 * ```ts
 * const filter = compileFilter({ types: ['memory.*'], target: 'agent:researcher' });
 * filter.matches(message);
 * ```
 */
export function compileFilter(value: unknown, options: CompileOptions = {}): Filter {
  // Serializing would drop inherited fields, making the filter broader than intended.
  if (!isPlainObject(value)) {
    throw new FilterError('not-an-object', '$', 'a filter must be an object');
  }
  // Round-trip through JSON, so that later mutations have no effect.
  const text = ignoreErrors(() => JSON.stringify(value));
  // A cycle or a bigint also makes JSON.stringify fail, and gets the same code.
  if (text === undefined) {
    throw new FilterError(
      'too-deep',
      '$',
      `a filter must be JSON with at most ${MAX_DEPTH} levels`,
    );
  }
  // Serializing drops a field that's `undefined` or a function, which would broaden it too.
  const dropped = FILTER_FIELDS.find(
    (field) => field in value && ['undefined', 'function', 'symbol'].includes(typeof value[field]),
  );
  if (dropped !== undefined) {
    const message = `${dropped} must be a string or a list, not ${typeof value[dropped]}. To match any value, leave it out`;
    throw new FilterError('invalid-value', `$.${dropped}`, message);
  }
  return parseFilter(text, options);
}

/**
 * Like {@link compileFilter}, but for JSON text. Also rejects duplicate keys, lone surrogates and
 * invalid UTF-8.
 *
 * @throws {@link FilterError} if the filter is invalid
 * @throws RangeError if a limit is invalid
 */
export function parseFilter(text: string | Uint8Array, options: CompileOptions = {}): Filter {
  const budget = { ...resolveFilterLimits(options), lenient: options.lenient ?? false, values: 0 };
  const source = deepFreeze(readJson(text, budget.maxFilterBytes));
  if (!isObject(source)) throw new FilterError('not-an-object', '$', 'a filter must be an object');

  const fields = FILTER_FIELDS.filter((field) => Object.hasOwn(source, field));
  const clauses = fields.map((field) => compileClause(field, source[field], budget));
  const fromCursor = optionalString(source, 'from_cursor');
  const mode = optionalString(source, 'delivery_mode') ?? 'best_effort';
  if (!isDeliveryMode(mode)) {
    throw new FilterError(
      'unknown-mode',
      '$.delivery_mode',
      'delivery_mode must be best_effort, at_least_once or replayable',
    );
  }
  // A session, conversation or task id alone isn't enough (§2.2).
  if (!budget.lenient && !clauses.some(({ field }) => CRITERIA.includes(field))) {
    throw new FilterError(
      'no-criterion',
      '$',
      'subscription must include at least one filter criterion',
    );
  }

  // `types` is the first field. Check it last, because patterns cost more than equality.
  const cheapestFirst = clauses.toReversed();
  return Object.freeze({
    matches: (event: Routable) =>
      cheapestFirst.length > 0 && cheapestFirst.every((clause) => clauseMatches(clause, event)),
    explain: (event: Routable) => explainClauses(clauses, event),
    clauses: Object.freeze(clauses),
    source,
    fromCursor,
    mode,
    // For a string, the UTF-16 length is a good enough estimate.
    bytes: text.length,
  });
}

function readJson(text: string | Uint8Array, maxBytes: number): JsonValue {
  try {
    return parseJson(text, { maxBytes, maxDepth: MAX_DEPTH });
  } catch (cause) {
    if (!(cause instanceof EnvelopeError)) throw cause;
    if (cause.code === 'too-large') {
      throw new FilterError(cause.code, '$', `a filter has more than ${maxBytes} bytes`, { cause });
    }
    if (cause.code === 'too-deep') {
      throw new FilterError(cause.code, '$', `a filter has more than ${MAX_DEPTH} levels`, {
        cause,
      });
    }
    throw new FilterError('invalid-json', cause.path, 'the filter is not valid JSON', { cause });
  }
}

/** Compiles one field. `budget.values` counts the values of all fields so far. */
function compileClause(
  field: FilterField,
  rawValue: unknown,
  budget: Required<CompileOptions> & { values: number },
): FilterClause {
  const { maxValues, maxSegments, lenient } = budget;
  const list = [rawValue].flat();
  if (list.length === 0) {
    throw new FilterError('empty-list', `$.${field}`, `${field} is an empty array`);
  }
  budget.values += list.length;
  if (budget.values > maxValues) {
    throw new FilterError(
      'too-many-values',
      `$.${field}`,
      `a filter has more than ${maxValues} values`,
    );
  }
  const values = new Set<string>();
  const patterns = new Map<string, TypePattern>();
  for (const [index, item] of list.entries()) {
    const path = Array.isArray(rawValue) ? `$.${field}[${index}]` : `$.${field}`;
    if (typeof item !== 'string') {
      throw new FilterError(
        'invalid-value',
        path,
        `${field} must be a string or an array of strings`,
      );
    }
    if (field === 'types' && lenient && patternIssue(item) !== undefined) continue;
    const pattern = field === 'types' ? compilePattern(item, { maxSegments, path }) : undefined;
    if (pattern !== undefined && item.includes('*')) patterns.set(item, pattern);
    else values.add(item);
  }
  return { field, values, patterns: Object.freeze([...patterns.values()]) };
}

function optionalString(
  source: Readonly<Record<string, JsonValue>>,
  name: string,
): string | undefined {
  const value = own(source, name);
  if (value !== undefined && typeof value !== 'string') {
    throw new FilterError('invalid-value', `$.${name}`, `${name} must be a string`);
  }
  return value;
}
