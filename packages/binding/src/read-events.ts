import { setImmediate } from 'node:timers/promises';

import { EnvelopeError, type WireEvent } from '@aepkit/envelope';
import { attributesOf, describeLineError } from '@aepkit/envelope/internal';
import { countJsonValues, isCount, jsonWeight, serial } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import type { BodyShape, IngestOptions } from './backend.js';
import { EventBytes } from './event-bytes.js';
import type { Limits } from './limits.js';
import { toRejection } from './rejection.js';
import { type EventLocation, type LineSpan, splitBody, tooLarge } from './split-body.js';

/** Parsing yields to the event loop after this many bytes, so large bodies don't block others. */
const YIELD_BYTES = 131_072;
/** A batch stays in memory until its commit, and `{},` takes 20 times its size once parsed. */
const MAX_BATCH_VALUES = 1_500_000;
/**
 * Bodies with many small values expand a lot when parsed, and a backend only counts them later.
 * Parsing them one at a time keeps concurrent requests from exhausting the heap.
 */
const denseBodyQueue = serial();

/** How {@link readEvents} reads a body, and what it does with the Events. */
export interface ReadEventsOptions extends IngestOptions {
  readonly shape: BodyShape;
  readonly limits: Limits;
  /** Called once, and only if every Event is valid. */
  readonly store: (events: WireEvent[]) => Promise<unknown>;
}

/**
 * Parses a request body, passes its Events to `store`, and resolves with their count (AEP-0003
 * §3.2). The limits on bytes and lines are checked before anything is parsed, so their 413 takes
 * precedence over a 400.
 *
 * @throws {@link RouteError} if any Event is invalid or a limit is exceeded. If `store` throws one
 * with an `index` in its members, it gains that Event's `line`
 */
export async function readEvents(
  body: Uint8Array,
  { shape, limits, store, transfer }: ReadEventsOptions,
): Promise<number> {
  // The Events stay in these bytes, and a binding may reuse its own.
  const bytes =
    transfer === true ? Buffer.from(body.buffer, body.byteOffset, body.length) : Buffer.from(body);
  const spans = splitBody(bytes, shape, limits);
  const parse = () => parseLines(bytes, spans, { shape, limits });
  const events = await (isDense(bytes, spans) ? denseBodyQueue(parse) : parse());
  try {
    await store(events);
    return spans.length;
  } catch (error) {
    const index = error instanceof RouteError ? error.members.index : undefined;
    if (!isCount(index) || spans[index] === undefined) throw error;
    throw locate(error, { index, line: spans[index].line });
  }
}

/** A body that's parsed without yielding can't overlap with another, so it needs no queue. */
function isDense(bytes: Buffer, spans: readonly LineSpan[]): boolean {
  const willYield = (spans.at(-1)?.start ?? 0) >= YIELD_BYTES;
  return willYield && jsonWeight(bytes.toString('latin1')) > bytes.length;
}

function locate(error: unknown, location: EventLocation, detail?: string): RouteError {
  const { status, code, message, headers, members } = toRejection(error);
  return new RouteError(status, code, detail ?? message, {
    headers,
    members: { ...location, ...members },
  });
}

async function parseLines(
  bytes: Buffer,
  spans: readonly LineSpan[],
  { shape, limits }: Omit<ReadEventsOptions, 'store'>,
): Promise<WireEvent[]> {
  const lines = new EventBytes(bytes);
  const events: WireEvent[] = [];
  const sessions = new Set<string>();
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
      wire = lines.parse(span.start, span.end);
    } catch (error) {
      // A single Event may be indented.
      const isLine = shape === 'batch' && error instanceof EnvelopeError;
      const location = { index: events.length, line: span.line };
      throw locate(error, location, isLine ? describeLineError(error) : undefined);
    }
    events.push(wire);
    if (shouldCountValues) valueCount += countJsonValues(wire.json);
    if (valueCount > MAX_BATCH_VALUES) {
      throw tooLarge('too-many-values', `the batch has more than ${MAX_BATCH_VALUES} JSON values`);
    }
    const { session } = attributesOf(wire);
    if (session !== undefined) sessions.add(session);
    if (sessions.size > limits.maxBatchSessions) {
      const detail = `the batch spans more than ${limits.maxBatchSessions} sessions. Send it in parts`;
      throw tooLarge('too-many-sessions', detail);
    }
  }
  return events;
}
