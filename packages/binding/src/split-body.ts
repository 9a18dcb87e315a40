import { RouteError } from '@aepkit/utils/http';

import type { BodyShape } from './backend.js';
import type { Limits } from './limits.js';

const LF = 0x0a;
const CR = 0x0d;
const SPACE = 0x20;
const TAB = 0x09;

/** Where an Event is in its request. `index` is zero-based, and `line` is one-based. */
export interface EventLocation {
  readonly index: number;
  readonly line: number;
}

/** The byte range of one Event in a body, and its one-based line. */
export interface LineSpan {
  readonly start: number;
  readonly end: number;
  readonly line: number;
}

/**
 * Finds the Events in a body, without parsing them (AEP-0003 §3.2).
 *
 * @throws {@link RouteError} if a size limit is exceeded, or a batch is empty
 */
export function splitBody(bytes: Buffer, shape: BodyShape, limits: Limits): LineSpan[] {
  if (bytes.length > limits.maxBodyBytes) {
    throw tooLarge('body-too-large', `the body is larger than ${limits.maxBodyBytes} bytes`);
  }
  if (shape === 'batch') return splitLines(bytes, limits);
  if (bytes.length > limits.maxEventBytes) throw lineTooLong({ index: 0, line: 1 }, limits);
  return [{ start: 0, end: bytes.length, line: 1 }];
}

/** Lines end only at LF. U+2028, U+2029 and U+0085 are content. */
function splitLines(bytes: Buffer, limits: Limits): LineSpan[] {
  const spans: LineSpan[] = [];
  for (let start = 0, line = 1; start < bytes.length; line += 1) {
    const newline = bytes.indexOf(LF, start);
    const end = newline < 0 ? bytes.length : newline;
    if (end - start > limits.maxEventBytes) {
      throw lineTooLong({ index: spans.length, line }, limits);
    }
    if (!isBlank(bytes, start, end)) spans.push({ start, end, line });
    const blankLines = line - spans.length;
    if (spans.length > limits.maxBatchEvents || blankLines > limits.maxBatchEvents) {
      throw tooLarge('too-many-lines', `the batch has more than ${limits.maxBatchEvents} lines`);
    }
    start = end + 1;
  }
  if (spans.length === 0) {
    const members = { code: 'empty-batch' };
    throw new RouteError(400, 'invalid-event', 'the batch is empty', { members });
  }
  return spans;
}

function isBlank(bytes: Uint8Array, start: number, end: number): boolean {
  for (let offset = start; offset < end; offset += 1) {
    const byte = bytes[offset];
    if (byte !== SPACE && byte !== CR && byte !== TAB) return false;
  }
  return true;
}

function lineTooLong(location: EventLocation, { maxEventBytes }: Limits): RouteError {
  return tooLarge('too-large', `the line is longer than ${maxEventBytes} bytes`, location);
}

/** Creates a 413, whose `code` says which limit was exceeded. */
export function tooLarge(code: string, detail: string, location?: EventLocation): RouteError {
  return new RouteError(413, 'too-large', detail, { members: { code, ...location } });
}
