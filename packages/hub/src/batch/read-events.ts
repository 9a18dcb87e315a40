import { isAscii, isUtf8 } from 'node:buffer';
import { setImmediate } from 'node:timers/promises';

import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES } from '@aepkit/envelope/helpers';
import { countJsonValues, jsonWeight, serial } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { type EventLocation, toRejection } from './rejection.js';

/** Whether a body holds a single Event, or one Event per line. */
export type BodyShape = 'single' | 'batch';

/** The default limits on the Events in one request. */
export const EVENT_LIMITS = {
  /**
   * Maximum Event size in bytes.
   * @defaultValue 1 MiB
   */
  maxEventBytes: 1_048_576,
  /**
   * Maximum Events per request. Blank lines are counted separately, against the same limit.
   * @defaultValue 10_000
   */
  maxLines: 10_000,
  /**
   * Maximum sessions per request. Each one lengthens the commit, which blocks all other senders.
   * @defaultValue 500
   */
  maxSessions: 500,
};

/** Limits on the Events in one request. */
export type EventLimits = Readonly<typeof EVENT_LIMITS>;

interface LineSpan {
  readonly start: number;
  readonly end: number;
  readonly line: number;
}

/** Parsing yields to the event loop after this many bytes, so large bodies don't block others. */
const YIELD_BYTES = 131_072;
/** A batch stays in memory until its commit, and `{},` takes 20 times its size once parsed. */
const MAX_BATCH_VALUES = 1_500_000;
/**
 * Bodies with many small values expand a lot when parsed, and the hub only counts them afterwards.
 * Parsing them one at a time keeps concurrent requests from exhausting the heap.
 */
const denseBodyQueue = serial();
const LF = 0x0a;
const CR = 0x0d;
const SPACE = 0x20;
const TAB = 0x09;

/**
 * Parses a request body into Events and their line numbers (AEP-0003 §3.2). All sizes are checked
 * before anything is parsed, so 413 takes precedence over 400.
 *
 * @throws {@link RouteError} if any Event is invalid or a limit is exceeded
 */
export async function readEvents(
  bytes: Buffer,
  shape: BodyShape,
  limits: EventLimits,
): Promise<{ events: WireEvent[]; lines: number[] }> {
  if (shape === 'single' && bytes.length > limits.maxEventBytes) {
    throw lineTooLong({ index: 0, line: 1 }, limits);
  }
  const spans =
    shape === 'single' ? [{ start: 0, end: bytes.length, line: 1 }] : splitLines(bytes, limits);
  const read = () => parseLines(bytes, spans, limits);
  const willYield = (spans.at(-1)?.start ?? 0) >= YIELD_BYTES;
  const isDense = willYield && jsonWeight(bytes.toString('latin1')) > bytes.length;
  const events = await (isDense ? denseBodyQueue(read) : read());
  return { events, lines: spans.map(({ line }) => line) };
}

async function parseLines(
  bytes: Buffer,
  spans: readonly LineSpan[],
  limits: EventLimits,
): Promise<WireEvent[]> {
  const parse = lineParser(bytes, limits);
  const events: WireEvent[] = [];
  const sessions = new Set<string | undefined>();
  // A value takes at least two bytes, so most batches are too short to need a count.
  const shouldCountValues = bytes.length > 2 * MAX_BATCH_VALUES;
  let valueCount = 0;
  let lastYieldOffset = 0;
  for (const span of spans) {
    if (span.start - lastYieldOffset >= YIELD_BYTES) {
      lastYieldOffset = span.start;
      await setImmediate();
    }
    let wire: WireEvent;
    try {
      wire = parse(span);
    } catch (error) {
      throw toRejection(error, { index: events.length, line: span.line });
    }
    events.push(wire);
    if (shouldCountValues) valueCount += countJsonValues(wire.json);
    if (valueCount > MAX_BATCH_VALUES) {
      throw tooLarge(`the batch has more than ${MAX_BATCH_VALUES} JSON values`, {
        code: 'too-many-values',
      });
    }
    sessions.add(wire.event.session);
    if (sessions.size > limits.maxSessions) throw tooManySessions(limits);
  }
  return events;
}

/** Decodes each line separately, so that a stored Event doesn't retain its whole batch. */
function lineParser(bytes: Buffer, { maxEventBytes }: EventLimits): (line: LineSpan) => WireEvent {
  // Sizes are already checked, and `parseEvent` is faster without options, so only pass them if its
  // default limit is too low.
  const options = maxEventBytes <= DEFAULT_MAX_BYTES ? undefined : { maxBytes: Infinity };
  // ASCII is decoded fastest as Latin-1.
  const encoding = isAscii(bytes) ? 'latin1' : 'utf8';
  // Given raw bytes, `parseEvent` reports which line isn't valid UTF-8.
  if (encoding === 'utf8' && !isUtf8(bytes)) {
    return ({ start, end }) => parseEvent(bytes.subarray(start, end), options);
  }
  return ({ start, end }) => parseEvent(bytes.toString(encoding, start, end), options);
}

/** Lines end only at LF. U+2028, U+2029 and U+0085 are content. */
function splitLines(bytes: Buffer, limits: EventLimits): LineSpan[] {
  const spans: LineSpan[] = [];
  for (let start = 0, line = 1; start < bytes.length; line += 1) {
    const newline = bytes.indexOf(LF, start);
    const end = newline < 0 ? bytes.length : newline;
    if (end - start > limits.maxEventBytes) {
      throw lineTooLong({ index: spans.length, line }, limits);
    }
    if (!isBlank(bytes, start, end)) spans.push({ start, end, line });
    const blankLines = line - spans.length;
    if (spans.length > limits.maxLines || blankLines > limits.maxLines) {
      throw tooLarge(`the batch has more than ${limits.maxLines} lines`, {
        code: 'too-many-lines',
      });
    }
    start = end + 1;
  }
  if (spans.length === 0) {
    const members = { code: 'empty-batch' };
    throw new RouteError(400, 'invalid-event', 'the batch is empty', {}, members);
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

function tooManySessions({ maxSessions }: EventLimits): RouteError {
  const detail = `the batch spans more than ${maxSessions} sessions. Send it in parts`;
  return tooLarge(detail, { code: 'too-many-sessions' });
}

function lineTooLong(location: EventLocation, limits: EventLimits): RouteError {
  return tooLarge(`the line is longer than ${limits.maxEventBytes} bytes`, {
    code: 'too-large',
    ...location,
  });
}

function tooLarge(detail: string, members: RouteError['members']): RouteError {
  return new RouteError(413, 'too-large', detail, {}, members);
}
