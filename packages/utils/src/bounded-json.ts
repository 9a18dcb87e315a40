// A byte limit doesn't bound the cost of JSON: `{},` is three bytes of text, about 60 once parsed,
// and far more in code that walks it. A thread that runs out of memory inside `JSON.parse` also
// takes down the whole process, so untrusted JSON is measured before it's parsed.
import { CodedError } from './errors.js';
import type { JsonValue } from './json.js';
import { endOfString } from './json-text.js';

/** High enough for any valid JSON of up to 1 MiB. */
export const MAX_JSON_VALUES: number = 2 ** 19;
const MAX_JSON_DEPTH = 256;

/** Structural limits for JSON. `Infinity` disables a limit. */
export interface JsonLimits {
  /**
   * Maximum number of values, including arrays and objects.
   *
   * @defaultValue {@link MAX_JSON_VALUES}
   */
  readonly maxValues?: number;
  /**
   * Maximum number of nested arrays and objects.
   *
   * @defaultValue 256
   */
  readonly maxDepth?: number;
}

/** Thrown if JSON exceeds its {@link JsonLimits}. The message never quotes the text. */
export class JsonLimitError extends CodedError<'too-many-values' | 'too-deep'> {
  override readonly name = 'JsonLimitError';
}

/**
 * `JSON.parse` for untrusted text.
 *
 * @throws {@link JsonLimitError} if the text exceeds a limit, before anything is allocated
 * @throws SyntaxError if the text isn't JSON. The message may quote it
 */
export function parseBoundedJson(text: string, limits?: JsonLimits): JsonValue {
  countJsonValues(text, limits);
  return JSON.parse(text) as JsonValue;
}

/** Like {@link parseBoundedJson}, but returns undefined instead of throwing. */
export function tryParseJson(text: string, limits?: JsonLimits): JsonValue | undefined {
  try {
    return parseBoundedJson(text, limits);
  } catch {
    return undefined;
  }
}

/**
 * Counts the values in a text, which need not be valid JSON.
 *
 * @throws {@link JsonLimitError} as soon as it passes a limit
 */
export function countJsonValues(
  text: string,
  { maxValues = MAX_JSON_VALUES, maxDepth = MAX_JSON_DEPTH }: JsonLimits = {},
): number {
  let values = 1;
  let depth = 0;
  for (let index = 0; index < text.length; index += 1) {
    switch (text[index]) {
      case '"':
        index = endOfString(text, index);
        break;
      case '{':
      case '[':
        depth += 1;
        // A container has one value more than it has commas, unless it is empty.
        if (text[index + 1] !== '}' && text[index + 1] !== ']') values += 1;
        break;
      case '}':
      case ']':
        depth -= 1;
        break;
      case ',':
        values += 1;
        break;
      default:
    }
    if (depth > maxDepth) {
      throw new JsonLimitError('too-deep', `the JSON is nested deeper than ${maxDepth} levels`);
    }
    if (values > maxValues) {
      throw new JsonLimitError('too-many-values', `the JSON has more than ${maxValues} values`);
    }
  }
  return values;
}

/** The cost of an array or object. Typical JSON has more characters than this per container. */
export const CONTAINER_WEIGHT = 24;

/**
 * Estimates the cost in bytes of holding a JSON text in parsed form: its length, or up to 24 times
 * that if it's mostly brackets. Brackets inside strings count too.
 */
export function jsonWeight(text: string): number {
  let containers = 0;
  for (const bracket of ['{', '[']) {
    for (
      let index = text.indexOf(bracket);
      index !== -1;
      index = text.indexOf(bracket, index + 1)
    ) {
      containers += 1;
    }
  }
  return Math.max(text.length, containers * CONTAINER_WEIGHT);
}
