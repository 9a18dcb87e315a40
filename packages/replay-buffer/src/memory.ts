// Memory that is needed besides the JSON text, in bytes. Rounded up from the results of
// `bench/memory.bench.mjs`. Callers add two bytes for each character of a source or session name,
// since a string may need that much.

/** Per Event. */
export const EVENT_OVERHEAD_BYTES = 260;
/**
 * Per anchor. An anchor places an Event without a position, such as a command, after an Event of
 * its session.
 */
export const ANCHOR_OVERHEAD_BYTES = 150;
/** Per stored `(source, session)`. */
export const SESSION_OVERHEAD_BYTES = 1100;
/** Per source with a stored Event. */
export const SOURCE_OVERHEAD_BYTES = 300;
/** Per `(source, session)` that is remembered as evicted. */
export const EVICTED_OVERHEAD_BYTES = 400;

/**
 * A JSON text in the form that needs less memory: as UTF-8 if a string would need two bytes per
 * character.
 */
export type StoredText = string | Uint8Array;

/** Bytes that a `Uint8Array` needs besides its content. */
const ARRAY_OVERHEAD_BYTES = 200;
/** With one such character, a string needs two bytes for each. */
const WIDE = /[\u0100-\uffff]/;
const SCRATCH_CHARS = 16 * 1024;

const encoder = new TextEncoder();
/** `ignoreBOM` keeps a U+FEFF at the start, so that a copy equals its original. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
/** Reused for copies of short strings. A UTF-16 unit needs at most three bytes of UTF-8. */
const scratch = new Uint8Array(3 * SCRATCH_CHARS);

/**
 * Returns a copy of a string that shares no memory with another. JavaScript engines store a part of
 * a string as a reference to the whole. So a line from a batch would keep the whole batch in
 * memory.
 */
export function detached(text: string): string {
  const bytes = text.length <= SCRATCH_CHARS ? scratch : new Uint8Array(3 * text.length);
  const copy = decoder.decode(bytes.subarray(0, encoder.encodeInto(text, bytes).written));
  // Only lone surrogates change in UTF-8. Our parsers accept none.
  return copy === text ? copy : text;
}

/**
 * Returns a JSON text in its stored form, with its size. Pass `copy: false` if it shares no memory
 * with another string.
 */
export function storeText(
  json: string,
  copy: boolean,
): { readonly text: StoredText; readonly bytes: number } {
  if (WIDE.test(json) && json.isWellFormed()) {
    const text = encoder.encode(json);
    return { text, bytes: text.length + ARRAY_OVERHEAD_BYTES };
  }
  return { text: copy ? detached(json) : json, bytes: json.length };
}

/** Returns the JSON text. */
export function restoreText(text: StoredText): string {
  return typeof text === 'string' ? text : decoder.decode(text);
}

/**
 * Maximum number of stored type names. Usual are a few dozen. Events of further types are parsed
 * during a replay.
 */
const MAX_TYPES = 1000;
const MAX_TYPE_CHARS = 256;

/**
 * Types of the stored Events, each string once. They are never removed, which is why their number
 * is limited.
 */
export class TypeNames {
  readonly #names = new Map<string, string>();

  /**
   * Returns the stored string for a type, or `undefined` if there are too many types or this one is
   * too long.
   */
  intern(type: string): string | undefined {
    const known = this.#names.get(type);
    if (known !== undefined || this.#names.size >= MAX_TYPES || type.length > MAX_TYPE_CHARS) {
      return known;
    }
    const name = detached(type);
    this.#names.set(name, name);
    return name;
  }
}
