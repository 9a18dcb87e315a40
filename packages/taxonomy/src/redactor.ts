// Redacts and truncates a payload's content, meaning every value that differs at `metadata`.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { isObject, utf8Length } from '@aepkit/utils';

/** A redaction pipeline (AEP-0003 §9.4), such as `createRedactor()` from `@aepkit/redaction`. */
export interface Redactor {
  /** Returns a string without secrets, home folders and personal data. */
  text(text: string): string;
  /**
   * Redacts every string of a JSON value, and the values of members with names such as `password`.
   * The value keeps its shape.
   */
  value(value: JsonValue): JsonValue;
  /** Optional. Returns the same pipeline without its rule for personal data (AEP-0003 §9.4d). */
  keepingPii?(): Redactor;
  /**
   * Optional. Returns a pipeline that also removes the secrets it has found before, so that a
   * secret in one member of a payload doesn't survive in another.
   */
  remembering?(): Redactor;
  /**
   * Optional. Returns the same pipeline, which throws once it has done more work than this many
   * characters of real text could need.
   */
  limitedTo?(chars: number): Redactor;
  /** True if it leaves home folders as they are, which rules it out for Events (AEP-0003 §9.4c). */
  readonly keepsHomes?: boolean;
  /** Present on a remembering pipeline. `added` counts the secrets that it has seen. */
  readonly memory?: { readonly added: number };
}

/**
 * Calls `transform` for every value that differs from its form at `metadata`, and for everything
 * that cannot be compared.
 *
 * @param transform receives a value and the name of its member, if it has one
 */
function mapContent(
  value: JsonValue,
  atMetadata: JsonValue | undefined,
  transform: (value: JsonValue, name?: string) => JsonValue,
): JsonValue {
  if (value === atMetadata) return value;
  if (Array.isArray(value) && Array.isArray(atMetadata) && value.length === atMetadata.length) {
    return value.map((item: JsonValue, index) =>
      mapContent(item, atMetadata[index] as JsonValue, transform),
    );
  }
  if (!isObject(value) || !isObject(atMetadata)) return transform(value);
  return mapMembers(value, (item, name) =>
    Object.hasOwn(atMetadata, name)
      ? mapContent(item, atMetadata[name], transform)
      : transform(item, name),
  );
}

/** Uses `fromEntries`, because assigning a key such as `__proto__` would set the prototype. */
function mapMembers(
  object: JsonObject,
  transform: (value: JsonValue, name: string) => JsonValue,
): JsonObject {
  return Object.fromEntries(
    Object.entries(object).map(([name, value]) => [name, transform(value, name)]),
  );
}

/**
 * Redacts a payload's content, if there's a redactor. The redactor's errors propagate.
 *
 * @throws TypeError if the redactor changes a value's shape
 */
export function redactContent(
  content: JsonObject,
  atMetadata: JsonObject | undefined,
  redactor: Redactor | undefined,
): JsonObject {
  if (redactor === undefined) return content;
  return mapContent(content, atMetadata, (value, name) =>
    redactMember(value, name, redactor),
  ) as JsonObject;
}

/** Like {@link redactContent}, for an object that's all content. */
export function redactObject(object: JsonObject, redactor: Redactor): JsonObject {
  return redactMember(object, undefined, redactor) as JsonObject;
}

function redactMember(value: JsonValue, name: string | undefined, redactor: Redactor): JsonValue {
  const redacted = runPipeline(value, name, redactor);
  // A credential of any type may become a placeholder, but only a member can be a credential.
  const isValid =
    typeof value === 'string'
      ? typeof redacted === 'string'
      : name !== undefined || isObject(value) === isObject(redacted);
  if (redacted !== undefined && isValid) return redacted;
  throw new TypeError('the redaction pipeline changed the shape of a value');
}

/** Passes the name along, because everything in a member named like a credential is a secret. */
function runPipeline(
  value: JsonValue,
  name: string | undefined,
  redactor: Redactor,
): JsonValue | undefined {
  if (name === undefined) {
    return typeof value === 'string' ? redactor.text(value) : redactor.value(value);
  }
  const wrapped = redactor.value({ [name]: value });
  // Do not look the member up by its name. The pipeline changes a name that contains a secret.
  return isObject(wrapped) && Object.keys(wrapped).length === 1
    ? Object.values(wrapped)[0]
    : undefined;
}

/**
 * Maximum depth of content. An Event may have 64 levels, which leaves 8 for the envelope and the
 * payload around the content.
 */
const MAX_DEPTH = 56;
/** The string length limits to try in turn, in UTF-16 units. */
const TRUNCATION_LENGTHS = [Infinity, 65_536, 16_384, 4096, 1024, 256];
/**
 * How much to drop beside a cut after redaction, in case it has left a partial secret that no rule
 * recognizes.
 */
const SAFETY_MARGIN = 16_384;
/** Marks where content was truncated. */
export const ELLIPSIS = '…';
/** Stands on a line of its own where a part of an output is missing. */
export const TRUNCATION_MARKER = '[output truncated]';
/** Replaces the middle of a long output. */
const GAP = `${ELLIPSIS}\n${TRUNCATION_MARKER}\n${ELLIPSIS}`;
/** How much of a payload's long outputs is redacted whole, which keeping their ends takes. */
const MAX_WHOLE_CHARS = 1024 ** 2;

/**
 * Redacts a payload's content, and truncates its longest strings to a common length until it fits.
 * Returns `undefined` if it never does. Truncation comes first, to bound the cost of redaction.
 * With `keepsEnds`, a string loses its middle instead of its end, if all of it can be redacted.
 */
export function fitContent(
  content: JsonObject,
  atMetadata: JsonObject | undefined,
  redactor: Redactor | undefined,
  { maxBytes, keepsEnds }: { readonly maxBytes: number; readonly keepsEnds: boolean },
): JsonObject | undefined {
  let wholeChars = 0;
  for (const length of TRUNCATION_LENGTHS) {
    const truncateStrings = (value: JsonValue): JsonValue =>
      mapStrings(value, (text) => (keepsEnds ? cutMiddle : truncate)(text, length));
    const truncated = mapContent(content, atMetadata, truncateStrings) as JsonObject;
    if (!fits(truncated, maxBytes)) continue;
    if (redactor === undefined) return truncated;

    // That only showed that this length can fit. Redact the original instead, because the cut may
    // have split a secret.
    const truncateWithMargin = (text: string): string => {
      if (text.length <= length + SAFETY_MARGIN) return text;
      // Only a header far above, such as `passwords:`, may show that the end is secret.
      const fitsBudget = wholeChars + text.length <= MAX_WHOLE_CHARS;
      if (keepsEnds && fitsBudget && !text.includes(TRUNCATION_MARKER, 1)) {
        wholeChars += text.length;
        return cutMiddle(redactor.text(text), length);
      }
      const start = redactor.text(takeStart(text, length + SAFETY_MARGIN));
      const safeStart = takeStart(start, Math.min(length, start.length - SAFETY_MARGIN));
      return safeStart + (keepsEnds ? GAP : ELLIPSIS);
    };
    const redacted = mapContent(content, atMetadata, (value, name) =>
      truncateStrings(redactMember(mapStrings(value, truncateWithMargin), name, redactor)),
    ) as JsonObject;
    // Measure again, because a replacement can be longer than its secret.
    if (fits(redacted, maxBytes)) return redacted;
  }
  return undefined;
}

function fits(value: JsonValue, maxBytes: number): boolean {
  return maxJsonBytes(value) <= maxBytes || utf8Length(JSON.stringify(value)) <= maxBytes;
}

const MAX_ESCAPE_BYTES = 6;
const MAX_NUMBER_BYTES = 25;

/** Returns a cheap upper bound on the size of a value's JSON. */
function maxJsonBytes(value: JsonValue): number {
  if (typeof value === 'string') return MAX_ESCAPE_BYTES * value.length + 2;
  if (typeof value !== 'object' || value === null) return MAX_NUMBER_BYTES;
  let bytes = 2;
  for (const [name, item] of Object.entries(value)) {
    bytes += maxJsonBytes(name) + maxJsonBytes(item) + 2;
  }
  return bytes;
}

/**
 * Changes every string in a value, and replaces arrays and objects deeper than {@link MAX_DEPTH} by
 * an ellipsis.
 */
function mapStrings(value: JsonValue, change: (text: string) => string, depth = 0): JsonValue {
  if (typeof value === 'string') return change(value);
  if (typeof value !== 'object' || value === null) return value;
  if (depth >= MAX_DEPTH) return ELLIPSIS;
  const mapItem = (item: JsonValue): JsonValue => mapStrings(item, change, depth + 1);
  return isObject(value) ? mapMembers(value, mapItem) : value.map(mapItem);
}

function truncate(text: string, length: number): string {
  return text.length <= length ? text : takeStart(text, length) + ELLIPSIS;
}

function cutMiddle(text: string, length: number): string {
  if (text.length <= length + GAP.length) return text;
  return takeStart(text, length / 2) + GAP + takeEnd(text, length / 2);
}

/** Neither this nor {@link takeEnd} splits a surrogate pair. */
function takeStart(text: string, length: number): string {
  const last = text.charCodeAt(length - 1);
  return text.slice(0, Math.max(0, last >= 0xd800 && last <= 0xdbff ? length - 1 : length));
}

function takeEnd(text: string, length: number): string {
  const start = text.length - length;
  const first = text.charCodeAt(start);
  return text.slice(first >= 0xdc00 && first <= 0xdfff ? start + 1 : start);
}
