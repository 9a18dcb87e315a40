import { DEFAULT_MAX_BYTES, EnvelopeError, type EnvelopeErrorCode, isSupportedVersion, parseEvent, type ParseOptions, type WireEvent } from '@aepkit/envelope';
import { ignoreErrors, own } from '@aepkit/envelope/internal';

/** Why a line is not an Event: an error code of `@aepkit/envelope`, or `line-too-long` if it exceeds `maxLineBytes`. */
export type JsonlBadCode = EnvelopeErrorCode | 'line-too-long';

/** Line number and byte range of an item. */
export interface JsonlLineRange {
  /** Line number, from 1. */
  readonly line: number;
  /** Byte offset of the first byte. */
  readonly start: number;
  /** Byte offset after the line feed. Reading can resume here (AEP-0003 §7). */
  readonly end: number;
}

/** A line with a valid Event. */
export interface JsonlEvent extends JsonlLineRange {
  readonly type: 'event';
  readonly event: WireEvent;
}

/** An invalid line. The reader skips it and continues. */
export interface JsonlBad extends JsonlLineRange {
  readonly type: 'bad';
  readonly code: JsonlBadCode;
  /** JSON path of the problem, for example `$.data.a[0]`. `$` is the whole line. */
  readonly path: string;
  /** Explanation for people. Contains member names, but never values. */
  readonly message: string;
}

/** The first line of an unsupported version. Later lines of that version are only counted. */
export interface JsonlSkippedVersion extends JsonlLineRange {
  readonly type: 'skipped-version';
  /** The value of `aep`, cut after 64 characters. Untrusted. */
  readonly version: string;
}

/** A line that contains only white space. */
export interface JsonlBlank extends JsonlLineRange {
  readonly type: 'blank';
}

/** A deviation from JSONL that the reader accepts. Reported once per file, for the first line that has it. */
export interface JsonlNote extends JsonlLineRange {
  readonly type: 'note';
  /** `byte-order-mark`: the file starts with one. `crlf`: lines end in CR LF. */
  readonly code: 'byte-order-mark' | 'crlf';
}

/** Bytes after the last line feed: an incomplete line. */
export interface JsonlTail extends JsonlLineRange {
  readonly type: 'tail';
}

/** An item that a reader returns. */
export type JsonlItem = JsonlEvent | JsonlBad | JsonlSkippedVersion | JsonlBlank | JsonlNote | JsonlTail;

/** Counts of a reader. */
export interface JsonlStats {
  /** Complete lines: the sum of the next four counts. */
  readonly lines: number;
  readonly events: number;
  readonly bad: number;
  readonly blank: number;
  /** Lines of unsupported versions, reported or not. */
  readonly skipped: number;
}

/** Result of reading one line, without its location. */
type LineResult =
  | { readonly type: 'event'; readonly event: WireEvent }
  | { readonly type: 'bad'; readonly code: JsonlBadCode; readonly path: string; readonly message: string }
  | { readonly type: 'version'; readonly version: string };

/** Maximum length of a version that is stored and reported. */
const SHOWN_VERSION = 64;

/** Returns options for `parseEvent`. The line reader limits the size already, so the parser must not reject smaller lines. */
export function lineParseOptions(maxLineBytes: number, maxDepth: number): ParseOptions {
  return maxLineBytes <= DEFAULT_MAX_BYTES ? { maxDepth } : { maxDepth, maxBytes: Infinity };
}

/** Reads the text of one line, without its line end. */
export function readLine(text: string, options: ParseOptions): LineResult {
  try {
    return { type: 'event', event: parseEvent(text, options) };
  } catch (error) {
    if (!(error instanceof EnvelopeError)) throw error;
    const version = otherVersion(text, error.code);
    if (version !== undefined) return { type: 'version', version };
    const { code, path, message } = error;
    return { type: 'bad', code, path, message };
  }
}

/**
 * Returns the version if the line belongs to an unsupported one, which is anything but `0.1` (AEP-0003 §3.1, O-09). Such a line may break
 * our limits on depth and text. A duplicate member is always invalid, because the line could name two versions.
 */
function otherVersion(text: string, code: EnvelopeError['code']): string | undefined {
  if (code !== 'unsupported-version' && code !== 'too-deep' && code !== 'lone-surrogate') return undefined;
  const aep = own(ignoreErrors((): unknown => JSON.parse(text)), 'aep');
  if (typeof aep !== 'string' || isSupportedVersion(aep)) return undefined;
  return aep.length <= SHOWN_VERSION ? aep : `${aep.slice(0, SHOWN_VERSION)}…`;
}
