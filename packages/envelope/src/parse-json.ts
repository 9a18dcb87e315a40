import {
  checkLimit,
  countJsonValues,
  type ExactJsonValue,
  formatPath,
  ignoreErrors,
  type JsonValue,
  MAX_JSON_VALUES,
  type Resolved,
} from '@aepkit/utils';

import { LONE_SURROGATE, rejectText } from './errors.js';
import { decodeInput } from './input.js';
import { inspectText, nestsDeeperThan, type TextFinding } from './inspect-text.js';
import { walkDepth } from './json-issue.js';
import { compactLength, isCompact, isProvenByCount } from './proof.js';
import { unsafeIntegers } from './unsafe-integers.js';

/** The default of {@link ParseOptions.maxBytes}. */
export const DEFAULT_MAX_BYTES: number = 1024 * 1024;

/** The default of {@link ParseOptions.maxDepth}. */
export const DEFAULT_MAX_DEPTH = 64;

/** Parsing limits. `Infinity` disables a limit. */
export interface ParseOptions {
  /**
   * Maximum size in UTF-8 bytes. Larger input is rejected as `too-large`, as is any input with more
   * than 524,288 values.
   *
   * @defaultValue 1_048_576 (1 MiB)
   */
  readonly maxBytes?: number | undefined;
  /**
   * Maximum nesting of arrays and objects, including the outermost level. Deeper input is rejected
   * as `too-deep`.
   *
   * @defaultValue 64
   */
  readonly maxDepth?: number | undefined;
}

type Limits = Resolved<ParseOptions>;

const DEFAULTS: Limits = { maxBytes: DEFAULT_MAX_BYTES, maxDepth: DEFAULT_MAX_DEPTH };

/** Applies the defaults. Throws a `RangeError` if a limit is invalid. */
export function resolveParseLimits(options: ParseOptions | undefined): Limits {
  if (options === undefined) return DEFAULTS;
  // This runs for every Event that a client reads, and `resolveLimits` is several times slower.
  const { maxBytes = DEFAULT_MAX_BYTES, maxDepth = DEFAULT_MAX_DEPTH } = options;
  return { maxBytes: checkLimit('maxBytes', maxBytes), maxDepth: checkLimit('maxDepth', maxDepth) };
}

interface ParseJsonOptions extends ParseOptions {
  /**
   * Returns integers beyond ±(2^53−1) as exact `bigint`s instead of rounding them.
   *
   * @defaultValue false
   */
  readonly bigints?: boolean;
  /**
   * Names the outermost member that holds content, such as `data`. Escaped lone surrogates are
   * accepted inside it.
   */
  readonly payload?: string;
}

/** Numbers beyond ±(2^53−1) have sixteen digits in a row, or an exponent. */
const MAYBE_UNSAFE = /[0-9]{16}|[0-9][eE]/;

/**
 * Parses untrusted JSON, such as a filter, as strictly as an Event (AEP-0001 §5). Rejects duplicate
 * members, byte-order marks, lone surrogates, invalid UTF-8 and excessive nesting.
 *
 * @throws {@link EnvelopeError} if the input isn't strict JSON, or exceeds a limit
 * @throws RangeError if a limit is invalid
 *
 * @example
 * ```ts
 * parseJson('{"epoch":18014398509481985}', { bigints: true })   // { epoch: 18014398509481985n }
 * ```
 */
export function parseJson(
  input: string | Uint8Array,
  options: ParseJsonOptions & { readonly bigints: true },
): ExactJsonValue;
export function parseJson(
  input: string | Uint8Array,
  options?: ParseJsonOptions & { readonly bigints?: false },
): JsonValue;
export function parseJson(input: string | Uint8Array, options?: ParseJsonOptions): ExactJsonValue {
  const limits = resolveParseLimits(options);
  const text = decodeInput(input, limits.maxBytes);
  const value = parseNatively(text, limits.maxDepth);
  // Fast path: a value's shortest text has no room for a duplicate member.
  if (!isCompact(text, compactLength(value, walkDepth(limits.maxDepth)))) {
    rejectHiddenProblems(text, value, { maxDepth: limits.maxDepth, payload: options?.payload });
  }
  return options?.bigints === true && MAYBE_UNSAFE.test(text)
    ? withExactIntegers(value, text, options.payload)
    : value;
}

/** Replaces the rounded integers in a parsed value by the exact ones from its text. */
function withExactIntegers(value: JsonValue, text: string, payload?: string): ExactJsonValue {
  for (const { path, integer } of unsafeIntegers(text, payload)) {
    // A fraction such as 9007199254740993.5 can't be a bigint, so it stays rounded.
    if (integer === undefined) continue;
    const name = path.at(-1);
    // The whole value is that integer.
    if (name === undefined) return integer;
    let container = value as object;
    for (const step of path.slice(0, -1)) container = Reflect.get(container, step) as object;
    // Don't assign, because the name could be `__proto__`.
    Object.defineProperty(container, name, { value: integer });
  }
  return value;
}

const BYTE_ORDER_MARK = 0xfeff;

const MESSAGES: Readonly<Record<TextFinding['code'], string>> = {
  'duplicate-member': 'the member occurs twice',
  'too-deep': 'too many levels of arrays and objects',
  'lone-surrogate': LONE_SURROGATE.detail,
};

/** Calls `JSON.parse`. Throws `byte-order-mark`, `too-large`, `too-deep` or `invalid-json`. */
export function parseNatively(text: string, maxDepth: number): JsonValue {
  if (text.charCodeAt(0) === BYTE_ORDER_MARK) {
    rejectText('byte-order-mark', 'the text starts with a byte-order mark');
  }
  if (hasTooManyValues(text)) rejectText('too-large', `more than ${MAX_JSON_VALUES} values`);
  try {
    return JSON.parse(text) as JsonValue;
  } catch {
    // Some engines fail on deeply nested JSON. Report the same error code on all of them.
    if (nestsDeeperThan(text, maxDepth)) rejectText('too-deep', MESSAGES['too-deep']);
    rejectText('invalid-json', 'the text is not one JSON value');
  }
}

function hasTooManyValues(text: string): boolean {
  // Each value takes at least two characters, so short text doesn't need counting.
  if (text.length <= 2 * MAX_JSON_VALUES) return false;
  // Counting throws as soon as it passes the limit.
  return ignoreErrors(() => countJsonValues(text, { maxDepth: Infinity })) === undefined;
}

/**
 * Throws for what `JSON.parse` lets through: duplicate members, deep nesting and lone surrogates.
 */
export function rejectHiddenProblems(
  text: string,
  value: JsonValue,
  { maxDepth, payload }: { readonly maxDepth: number; readonly payload: string | undefined },
): void {
  // Fast path: if the text and the value have the same number of members, there are no duplicates.
  // `isProvenByCount` also checks depth and surrogates.
  if (isProvenByCount(text, value, maxDepth)) return;
  const finding = inspectText(text, maxDepth, { payload });
  if (finding === undefined) return;
  rejectText(finding.code, MESSAGES[finding.code], formatPath(finding.path));
}
