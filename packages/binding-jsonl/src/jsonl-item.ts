import type { EnvelopeErrorCode, WireEvent } from '@aepkit/envelope';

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

/** An item that a reader returns. */
export type JsonlItem = JsonlLineRange & (
  /** A line with a valid Event. */
  | { readonly type: 'event'; readonly event: WireEvent }
  /** An invalid line, which the reader skips. `path` is the JSON path of the problem. `message` contains member names, but never values. */
  | { readonly type: 'bad'; readonly code: JsonlBadCode; readonly path: string; readonly message: string }
  /** The first line of an unsupported version. Later ones are only counted. `version` is untrusted, and cut after 64 characters. */
  | { readonly type: 'skipped-version'; readonly version: string }
  /** A line that contains only white space. */
  | { readonly type: 'blank' }
  /** The file starts with a byte-order mark, or its lines end in CR LF. The reader accepts both, and reports each once. */
  | { readonly type: 'note'; readonly code: 'byte-order-mark' | 'crlf' }
  /** Bytes after the last line feed: an incomplete line. */
  | { readonly type: 'tail' }
);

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
