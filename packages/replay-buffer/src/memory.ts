// Memory overheads on top of the JSON text, rounded up from `bench/memory.bench.mjs`. Callers add
// two bytes per character for source and session names, which is the worst case.
import type { AepEvent } from '@aepkit/envelope';

export const EVENT_OVERHEAD_BYTES = 260;
/** Per stored `(source, session)`. */
export const SESSION_OVERHEAD_BYTES = 1100;
/** Per source with a stored Event. */
export const SOURCE_OVERHEAD_BYTES = 300;
/** Per `(source, session)` that is remembered as evicted. */
export const EVICTED_OVERHEAD_BYTES = 400;

/** The extra for an Event without a position, such as a command, which keeps its own names. */
export function foreignBytes({ id, source, session = '' }: AepEvent): number {
  return 250 + 2 * (id.length + source.length + session.length);
}

/** JSON in its most compact form: UTF-8 bytes if a string would take two bytes per character. */
export type StoredText = string | Uint8Array;

const ARRAY_OVERHEAD_BYTES = 200;
/** One such character makes the whole string take two bytes per character. */
const WIDE = /[\u0100-\uffff]/;
const SCRATCH_CHARS = 16 * 1024;

const encoder = new TextEncoder();
/** `ignoreBOM` keeps a U+FEFF at the start, so that a copy equals its original. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
/** Reused for copies of short strings. A UTF-16 unit needs at most three bytes of UTF-8. */
const scratch = new Uint8Array(3 * SCRATCH_CHARS);

/**
 * Copies a string so that it shares no memory with the original. Engines represent a substring as a
 * reference to its parent, so one line would otherwise keep its whole batch alive.
 */
export function detachString(text: string): string {
  const bytes = text.length <= SCRATCH_CHARS ? scratch : new Uint8Array(3 * text.length);
  const copy = decoder.decode(bytes.subarray(0, encoder.encodeInto(text, bytes).written));
  // Only lone surrogates fail to round-trip through UTF-8, and our parsers reject those.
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
  return { text: copy ? detachString(json) : json, bytes: json.length };
}

export function restoreText(text: StoredText): string {
  return typeof text === 'string' ? text : decoder.decode(text);
}

/** A few dozen types are typical. Events with types beyond the limit are parsed during replay. */
const MAX_TYPES = 1000;
const MAX_TYPE_CHARS = 256;

/** Interns Event types. Entries are never removed, so their number is capped. */
export class TypeNames {
  readonly #names = new Map<string, string>();

  /**
   * Returns the stored string for a type, or `undefined` if there are too many types or this one is
   * too long.
   */
  intern(type: string): string | undefined {
    const interned = this.#names.get(type);
    if (interned !== undefined || this.#names.size >= MAX_TYPES || type.length > MAX_TYPE_CHARS) {
      return interned;
    }
    const name = detachString(type);
    this.#names.set(name, name);
    return name;
  }
}
