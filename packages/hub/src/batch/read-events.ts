// Finds and parses the Events in a request body.
import { isAscii, isUtf8 } from 'node:buffer';
import { setImmediate as nextTick } from 'node:timers/promises';

import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES } from '@aepkit/envelope/internal';
import { countJsonValues, jsonWeight, serial } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { type EventLocation, toRejection } from './rejection.js';

/** Form of a body: one Event, or one Event per line. */
export type BodyShape = 'single' | 'batch';

/** Default limits of Events. */
export const EVENT_LIMITS = {
  /** Maximum size of an Event in bytes. Default: 1 MiB. */
  maxEventBytes: 1_048_576,
  /**
   * Maximum number of Events in one request. Blank lines are counted separately, with the same
   * limit. Default: 10,000.
   */
  maxLines: 10_000,
  /**
   * Maximum number of sessions in one request. A batch is stored in one commit, which blocks all
   * other senders, and each session adds to that time. Default: 500.
   */
  maxSessions: 500,
};

/** Limits of the Events in one body. */
export type EventBounds = Readonly<typeof EVENT_LIMITS>;

/** Where an Event is in its body. */
interface Line {
  readonly start: number;
  readonly end: number;
  readonly line: number;
}

/** Bytes that are parsed in one tick. A large body must not make other clients wait. */
const TICK_BYTES = 131_072;
/** A batch stays in memory until its commit, and `{},` takes 20 times its size once parsed. */
const MAX_BATCH_VALUES = 1_500_000;
/** The hub weighs a batch only once it's parsed, so many half-parsed ones could fill the heap. */
const oneDenseBodyAtATime = serial();
const LF = 0x0a;
const CR = 0x0d;
const SPACE = 0x20;
const TAB = 0x09;

/**
 * Returns the Events of a body with their line numbers, or rejects with {@link RouteError} for the
 * whole body (AEP-0003 §3.2). Checks the sizes of all lines before it parses any, so 413 takes
 * precedence over 400.
 */
export async function readEvents(
  bytes: Buffer,
  shape: BodyShape,
  bounds: EventBounds,
): Promise<{ events: WireEvent[]; lines: number[] }> {
  if (shape === 'single' && bytes.length > bounds.maxEventBytes) {
    throw lineTooLong({ index: 0, line: 1 }, bounds);
  }
  const found =
    shape === 'single' ? [{ start: 0, end: bytes.length, line: 1 }] : findLines(bytes, bounds);
  const read = () => parseLines(bytes, found, bounds);
  const takesTicks = (found.at(-1)?.start ?? 0) >= TICK_BYTES;
  const isDense = takesTicks && jsonWeight(bytes.toString('latin1')) > bytes.length;
  const events = await (isDense ? oneDenseBodyAtATime(read) : read());
  return { events, lines: found.map(({ line }) => line) };
}

async function parseLines(
  bytes: Buffer,
  found: readonly Line[],
  bounds: EventBounds,
): Promise<WireEvent[]> {
  const parse = lineParser(bytes, bounds);
  const events: WireEvent[] = [];
  const sessions = new Set<string | undefined>();
  // A value takes at least two bytes, so most batches are too short to need a count.
  const isCounted = bytes.length > 2 * MAX_BATCH_VALUES;
  let values = 0;
  let tickStart = 0;
  for (const next of found) {
    if (next.start - tickStart >= TICK_BYTES) {
      tickStart = next.start;
      await nextTick();
    }
    try {
      events.push(parse(next));
    } catch (error) {
      throw toRejection(error, { index: events.length, line: next.line });
    }
    if (isCounted) values += countJsonValues(events.at(-1)?.json ?? '');
    if (values > MAX_BATCH_VALUES) {
      throw tooLarge(`the batch has more than ${MAX_BATCH_VALUES} JSON values`, {
        code: 'too-many-values',
      });
    }
    sessions.add(events.at(-1)?.event.session);
    if (sessions.size > bounds.maxSessions) throw tooManySessions(bounds);
  }
  return events;
}

/**
 * Each line becomes a string of its own. So a stored Event does not keep the memory of its batch.
 */
function lineParser(bytes: Buffer, { maxEventBytes }: EventBounds): (line: Line) => WireEvent {
  // The size was checked before. `parseEvent` is faster without options, so pass some only if its
  // default limit is too low.
  const options = maxEventBytes <= DEFAULT_MAX_BYTES ? undefined : { maxBytes: Infinity };
  // ASCII is decoded fastest as Latin-1.
  const encoding = isAscii(bytes) ? 'latin1' : 'utf8';
  // If the body is not UTF-8, `parseEvent` gets bytes and finds the invalid line.
  if (encoding === 'utf8' && !isUtf8(bytes)) {
    return ({ start, end }) => parseEvent(bytes.subarray(start, end), options);
  }
  return ({ start, end }) => parseEvent(bytes.toString(encoding, start, end), options);
}

/** Lines end only at LF. U+2028, U+2029 and U+0085 are content. */
function findLines(bytes: Buffer, bounds: EventBounds): Line[] {
  const found: Line[] = [];
  for (let start = 0, line = 1; start < bytes.length; line += 1) {
    const newline = bytes.indexOf(LF, start);
    const end = newline < 0 ? bytes.length : newline;
    if (end - start > bounds.maxEventBytes) {
      throw lineTooLong({ index: found.length, line }, bounds);
    }
    if (!isBlank(bytes, start, end)) found.push({ start, end, line });
    const blankLines = line - found.length;
    if (found.length > bounds.maxLines || blankLines > bounds.maxLines) {
      throw tooLarge(`the batch has more than ${bounds.maxLines} lines`, {
        code: 'too-many-lines',
      });
    }
    start = end + 1;
  }
  if (found.length === 0) {
    const members = { code: 'empty-batch' };
    throw new RouteError(400, 'invalid-event', 'the batch contains no Event', {}, members);
  }
  return found;
}

function isBlank(bytes: Uint8Array, start: number, end: number): boolean {
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at];
    if (byte !== SPACE && byte !== CR && byte !== TAB) return false;
  }
  return true;
}

function tooManySessions({ maxSessions }: EventBounds): RouteError {
  const detail = `the batch has Events of more than ${maxSessions} sessions. Send it in parts`;
  return tooLarge(detail, { code: 'too-many-sessions' });
}

function lineTooLong(location: EventLocation, bounds: EventBounds): RouteError {
  return tooLarge(`the line is longer than ${bounds.maxEventBytes} bytes`, {
    code: 'too-large',
    ...location,
  });
}

function tooLarge(detail: string, members: RouteError['members']): RouteError {
  return new RouteError(413, 'too-large', detail, {}, members);
}
