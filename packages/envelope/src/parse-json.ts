import {
  countJsonValues,
  type ExactJsonValue,
  formatPath,
  ignoreErrors,
  type JsonValue,
  MAX_JSON_VALUES,
  resolveLimits,
  utf8Length,
} from '@aepkit/utils';

import { EnvelopeError, type EnvelopeErrorCode, issueAt } from './errors.js';
import { inspectText, nestsDeeperThan, type TextFinding, unsafeIntegers } from './inspect-text.js';
import { walkDepth } from './json-issue.js';
import { compactLength, isCompact, isProvenByCount } from './proof.js';

export const DEFAULT_MAX_BYTES: number = 1024 * 1024;

export const DEFAULT_MAX_DEPTH = 64;

/** Parsing limits. `Infinity` disables a limit. */
export interface ParseOptions {
  /**
   * Maximum size in UTF-8 bytes. Larger input is rejected as `too-large`, as is any input with more
   * than 524,288 values.
   *
   * @defaultValue 1_048_576 (1 MiB)
   */
  readonly maxBytes?: number;
  /**
   * Maximum nesting of arrays and objects, including the outermost level. Deeper input is rejected
   * as `too-deep`.
   *
   * @defaultValue 64
   */
  readonly maxDepth?: number;
}

type Limits = Required<ParseOptions>;

const DEFAULTS: Limits = { maxBytes: DEFAULT_MAX_BYTES, maxDepth: DEFAULT_MAX_DEPTH };

export function resolveParseLimits(options: ParseOptions | undefined): Limits {
  return options === undefined ? DEFAULTS : resolveLimits(options, DEFAULTS);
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
    rejectHiddenProblems(text, value, limits.maxDepth, options?.payload);
  }
  return options?.bigints === true && MAYBE_UNSAFE.test(text)
    ? withExactIntegers(value, text, options.payload)
    : value;
}

/** Replaces the rounded integers in a parsed value by the exact ones from its text. */
function withExactIntegers(value: JsonValue, text: string, payload?: string): ExactJsonValue {
  // The value itself may be such an integer, so it needs a container too.
  const root = { value };
  for (const { path, integer } of unsafeIntegers(text, payload)) {
    // A fraction such as 9007199254740993.5 can't be a bigint, so it stays rounded.
    if (integer === undefined) continue;
    const steps = ['value', ...path];
    const name = steps.pop() ?? 'value';
    let container: object = root;
    for (const step of steps) container = Reflect.get(container, step) as object;
    // Don't assign, because the name could be `__proto__`.
    Object.defineProperty(container, name, { value: integer });
  }
  return root.value;
}

/** Returns the input as a string. Throws `too-large` or `invalid-utf8`. */
export function decodeInput(input: string | Uint8Array, maxBytes: number): string {
  if (isLargerThan(input, maxBytes)) reject('too-large', `more than ${maxBytes} bytes`);
  return typeof input === 'string' ? input : decodeUtf8(input);
}

/** Whether the input exceeds `maxBytes` as UTF-8, without encoding it. */
export function isLargerThan(input: string | Uint8Array, maxBytes: number): boolean {
  if (typeof input !== 'string') return input.byteLength > maxBytes;
  // A UTF-16 unit needs one to three bytes, so the length alone decides for most strings.
  return input.length > maxBytes || (input.length * 3 > maxBytes && utf8Length(input) > maxBytes);
}

const BYTE_ORDER_MARK = 0xfeff;

const MESSAGES: Readonly<Record<TextFinding['code'], string>> = {
  'duplicate-member': 'the member occurs twice',
  'too-deep': 'too many levels of arrays and objects',
  'lone-surrogate': 'the string contains a lone surrogate',
};

/** Calls `JSON.parse`. Throws `byte-order-mark`, `too-large`, `too-deep` or `invalid-json`. */
export function parseNatively(text: string, maxDepth: number): JsonValue {
  if (text.charCodeAt(0) === BYTE_ORDER_MARK) {
    reject('byte-order-mark', 'the text starts with a byte-order mark');
  }
  if (hasTooManyValues(text)) reject('too-large', `more than ${MAX_JSON_VALUES} values`);
  try {
    return JSON.parse(text) as JsonValue;
  } catch {
    // Some engines fail on deeply nested JSON. Report the same error code on all of them.
    if (nestsDeeperThan(text, maxDepth)) reject('too-deep', MESSAGES['too-deep']);
    reject('invalid-json', 'the text is not one JSON value');
  }
}

/** Each value takes at least two characters, so short text doesn't need counting. */
function hasTooManyValues(text: string): boolean {
  if (text.length <= 2 * MAX_JSON_VALUES) return false;
  return ignoreErrors(() => countJsonValues(text, { maxDepth: Infinity })) === undefined;
}

/**
 * Throws for what `JSON.parse` lets through: duplicate members, deep nesting and lone surrogates.
 */
export function rejectHiddenProblems(
  text: string,
  value: JsonValue,
  maxDepth: number,
  payload?: string,
): void {
  // Fast path: if the text and the value have the same number of members, there are no duplicates.
  // `isProvenByCount` also checks depth and surrogates.
  const finding = isProvenByCount(text, value, maxDepth)
    ? undefined
    : inspectText(text, maxDepth, { payload });
  if (finding !== undefined) reject(finding.code, MESSAGES[finding.code], formatPath(finding.path));
}

function reject(code: EnvelopeErrorCode, detail: string, path = '$'): never {
  throw new EnvelopeError(issueAt(code, path, 'AEP-0001 §5', detail));
}

let decoder: { decode(bytes: Uint8Array): string } | undefined;

/**
 * Decodes UTF-8 strictly, keeping a byte-order mark as U+FEFF.
 *
 * @throws {@link EnvelopeError} `invalid-utf8` if the bytes are malformed
 */
export function decodeUtf8(bytes: Uint8Array): string {
  // Despite its name, `ignoreBOM` keeps the mark, so that parsing can reject it.
  decoder ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    return decoder.decode(bytes);
  } catch {
    reject('invalid-utf8', 'the bytes are not UTF-8');
  }
}
