/** Lines up to this size are read as they are, in bytes. In longer ones, long strings are cut. */
const MAX_WHOLE_BYTES = 1_048_576;
/** Strings are cut after this many bytes. It is more than an Event can have. */
const MAX_STRING_BYTES = 300_000;
/** A line that is longer even so is left out. */
const MAX_LINE_BYTES = 8_388_608;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const LETTER_U = 0x75;
/** Bytes after the backslash of the longest escape sequence, such as `\u00e4`. */
const ESCAPE_BYTES = 5;

/** Collects a line of JSON that spans chunks. All lines use the same memory: otherwise a large file leaves garbage faster than it is freed. */
export class PartialLine {
  /** Size of the line so far, without what was cut. */
  bytes = 0;
  #buffer: Buffer | undefined;
  /** Place in the JSON of a long line. `limit` is the size of the line at which the open string is cut. Outside of strings it is infinite. */
  #scan: { readonly limit: number; readonly escapeRest: number; readonly isCut: boolean } | undefined;

  add(part: Buffer): void {
    if (part.length === 0) return;
    // The system provides only the pages that are written.
    const buffer = (this.#buffer ??= Buffer.allocUnsafe(MAX_LINE_BYTES));
    if (this.#scan === undefined) this.bytes += part.copy(buffer, this.bytes);
    else this.#shorten(part, buffer, this.bytes);
    if (this.#scan === undefined && this.bytes > MAX_WHOLE_BYTES) this.#shorten(buffer.subarray(0, this.bytes), buffer, 0);
  }

  /** Returns the line, or an empty string if it is too long, and starts the next one. */
  take(): string {
    const text = this.bytes > MAX_LINE_BYTES ? '' : this.#buffer?.toString('utf8', 0, this.bytes);
    this.#scan = undefined;
    this.bytes = 0;
    return text ?? '';
  }

  /** Copies JSON without the ends of long strings. It never cuts inside an escape sequence. The target ignores bytes after its end. */
  #shorten(source: Buffer, target: Buffer, start: number): void {
    let { limit = Infinity, escapeRest = 0, isCut = false } = this.#scan ?? {};
    // Usually this is the middle of an image.
    if (isCut && escapeRest === 0 && !source.includes(QUOTE) && !source.includes(BACKSLASH)) return;
    let end = start;
    for (let at = 0, { length } = source; at < length; at += 1) {
      const byte = source[at] ?? 0;
      if (escapeRest > 0) {
        escapeRest = escapeRest === ESCAPE_BYTES && byte !== LETTER_U ? 0 : escapeRest - 1;
      } else {
        if (byte === QUOTE) limit = limit === Infinity ? end + MAX_STRING_BYTES : Infinity;
        if (byte === BACKSLASH) escapeRest = ESCAPE_BYTES;
        isCut = end > limit;
      }
      if (!isCut) target[end++] = byte;
    }
    this.bytes = end;
    this.#scan = { limit, escapeRest, isCut };
  }
}
