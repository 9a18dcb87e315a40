// `JSON.parse` rounds integers beyond ±(2^53−1), such as the ids of Discord and of many databases.
// An engine that lacks a reviver's `source`, such as Node 20, still rounds them here.
import type { ExactJsonValue, JsonValue } from './json.js';

/** Matches a number with an exponent or 16 or more digits. Other text can skip the slow reviver. */
const MAYBE_LARGE_NUMBER = /(?:^|[[:,])\s*-?\d(?:\d{15}|[\d.]*[eE])/;

/** Spreadsheets and databases may write an integer with `.0`. */
const ZERO_FRACTION = /\.0+$/;

/**
 * Whether a text is an integer that `Number` would change. Numbers with a fraction or exponent
 * aren't ids, so rounding them is fine.
 */
export function losesDigits(text: string): boolean {
  const digits = text.replace(ZERO_FRACTION, '');
  const value = Number(digits);
  return /^[-+]?\d+$/.test(digits) && !Number.isSafeInteger(value) && String(value) !== digits;
}

/**
 * Like `JSON.parse`, but an integer that would be rounded becomes a `bigint`. Write the result with
 * {@link stringifyExactJson}.
 *
 * This needs Node 22. On Node 20, it still rounds, and `stringifyExactJson` throws for a `bigint`.
 */
export function parseExactJson(text: string): ExactJsonValue {
  return parse(text, (value, source) =>
    // A finite number has at most 309 digits, which bounds the cost of `BigInt`.
    Number.isFinite(value) && losesDigits(source)
      ? BigInt(source.replace(ZERO_FRACTION, ''))
      : value,
  ) as ExactJsonValue;
}

/**
 * Like {@link parseExactJson}, but such an integer becomes a string, as RFC 8785 advises, and so
 * does a number that would overflow. Use it where the result is shown, or must be plain JSON.
 */
export function parseJsonQuotingLongIds(text: string): JsonValue {
  return parse(text, (value, source) =>
    !Number.isFinite(value) || losesDigits(source) ? source : value,
  ) as JsonValue;
}

function parse(text: string, revive: (value: number, source: string) => unknown): unknown {
  if (!MAYBE_LARGE_NUMBER.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_name, value: unknown, context?: { readonly source?: string }) =>
    typeof value === 'number' && context?.source !== undefined
      ? revive(value, context.source)
      : value,
  );
}

/** Like `JSON.stringify`, but writes a `bigint` as a number with its exact digits. */
export function stringifyExactJson(value: unknown): string {
  try {
    // A replacer is several times slower, and few values need it.
    return JSON.stringify(value);
  } catch {
    // `JSON.rawJSON` is missing from TypeScript's types.
    const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
    return JSON.stringify(value, (_name, member: unknown) =>
      typeof member === 'bigint' ? rawJSON(String(member)) : member,
    );
  }
}
