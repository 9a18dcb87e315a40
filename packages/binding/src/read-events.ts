// `@aepkit/binding/node`: parses the body of a request, for whoever implements a `Caller`.
import { isAscii, isUtf8 } from 'node:buffer';
import { setImmediate } from 'node:timers/promises';

import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES } from '@aepkit/envelope/helpers';
import { countJsonValues, isCount, jsonWeight, serial } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import type { BodyShape } from './backend.js';
import type { Limits } from './limits.js';
import { toRejection } from './rejection.js';

/** Where an Event is in its request. `index` is zero-based, and `line` is one-based. */
interface EventLocation {
  readonly index: number;
  readonly line: number;
}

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
 * Parses a request body, passes its Events to `store`, and resolves with their count (AEP-0003
 * §3.2). All sizes are checked before anything is parsed, so 413 takes precedence over 400.
 *
 * @throws {@link RouteError} if any Event is invalid or a limit is exceeded. If `store` throws one
 * with an `index` in its members, it gains that Event's `line`
 */
export async function readEvents(
  body: Uint8Array,
  shape: BodyShape,
  limits: Limits,
  store: (events: WireEvent[]) => Promise<unknown>,
): Promise<number> {
  const bytes = Buffer.isBuffer(body)
    ? body
    : Buffer.from(body.buffer, body.byteOffset, body.length);
  if (bytes.length > limits.maxBodyBytes) {
    const detail = `the body is larger than ${limits.maxBodyBytes} bytes`;
    throw tooLarge(detail, { code: 'body-too-large' });
  }
  if (shape === 'single' && bytes.length > limits.maxEventBytes) {
    throw lineTooLong({ index: 0, line: 1 }, limits);
  }
  const spans =
    shape === 'single' ? [{ start: 0, end: bytes.length, line: 1 }] : splitLines(bytes, limits);
  const read = () => parseLines(bytes, spans, limits);
  const willYield = (spans.at(-1)?.start ?? 0) >= YIELD_BYTES;
  const isDense = willYield && jsonWeight(bytes.toString('latin1')) > bytes.length;
  const events = await (isDense ? denseBodyQueue(read) : read());
  try {
    await store(events);
    return spans.length;
  } catch (error) {
    const index = error instanceof RouteError ? error.members.index : undefined;
    throw isCount(index) ? locate(error, { index, line: spans[index]?.line ?? 1 }) : error;
  }
}

function locate(error: unknown, location: EventLocation): RouteError {
  const { status, code, message, headers, members } = toRejection(error);
  return new RouteError(status, code, message, { headers, members: { ...location, ...members } });
}

async function parseLines(
  bytes: Buffer,
  spans: readonly LineSpan[],
  limits: Limits,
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
      throw locate(error, { index: events.length, line: span.line });
    }
    events.push(wire);
    if (shouldCountValues) valueCount += countJsonValues(wire.json);
    if (valueCount > MAX_BATCH_VALUES) {
      throw tooLarge(`the batch has more than ${MAX_BATCH_VALUES} JSON values`, {
        code: 'too-many-values',
      });
    }
    sessions.add(wire.event.session);
    if (sessions.size > limits.maxBatchSessions) throw tooManySessions(limits);
  }
  return events;
}

/** Decodes each line separately, so that a stored Event doesn't retain its whole batch. */
function lineParser(bytes: Buffer, { maxEventBytes }: Limits): (line: LineSpan) => WireEvent {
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
    if (spans.length > limits.maxBatch || blankLines > limits.maxBatch) {
      throw tooLarge(`the batch has more than ${limits.maxBatch} lines`, {
        code: 'too-many-lines',
      });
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

function tooManySessions({ maxBatchSessions }: Limits): RouteError {
  const detail = `the batch spans more than ${maxBatchSessions} sessions. Send it in parts`;
  return tooLarge(detail, { code: 'too-many-sessions' });
}

function lineTooLong(location: EventLocation, limits: Limits): RouteError {
  return tooLarge(`the line is longer than ${limits.maxEventBytes} bytes`, {
    code: 'too-large',
    ...location,
  });
}

function tooLarge(detail: string, members: RouteError['members']): RouteError {
  return new RouteError(413, 'too-large', detail, { members });
}
