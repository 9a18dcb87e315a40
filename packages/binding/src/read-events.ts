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
  const parser = new BodyParser(bytes, spans, shape, limits);
  // A body that's parsed without yielding can't overlap with another, so it needs no queue.
  if ((spans.at(-1)?.start ?? 0) < YIELD_BYTES) parser.parseSome();
  else await (isDense(bytes) ? denseBodyQueue(() => parser.parseAll()) : parser.parseAll());
  try {
    await store(parser.events);
    return spans.length;
  } catch (error) {
    const index = error instanceof RouteError ? error.members.index : undefined;
    if (!isCount(index) || spans[index] === undefined) throw error;
    throw locate(error, { index, line: spans[index].line });
  }
}

function isDense(bytes: Buffer): boolean {
  return jsonWeight(bytes.toString('latin1')) > bytes.length;
}

function locate(error: unknown, location: EventLocation, detail?: string): RouteError {
  const { status, code, message, headers, members } = toRejection(error);
  return new RouteError(status, code, detail ?? message, {
    headers,
    members: { ...location, ...members },
  });
}

/** Parses a body's lines, and enforces the limits that only their content can exceed. */
class BodyParser {
  readonly events: WireEvent[] = [];
  readonly #lines: EventBytes;
  readonly #spans: readonly LineSpan[];
  readonly #shape: BodyShape;
  readonly #maxSessions: number;
  /** Undefined if there are too few Events to exceed the limit. */
  readonly #sessions: Set<string> | undefined;
  readonly #shouldCountValues: boolean;
  #valueCount = 0;

  constructor(bytes: Buffer, spans: readonly LineSpan[], shape: BodyShape, limits: Limits) {
    this.#lines = new EventBytes(bytes);
    this.#spans = spans;
    this.#shape = shape;
    this.#maxSessions = limits.maxBatchSessions;
    this.#sessions = spans.length > this.#maxSessions ? new Set() : undefined;
    // A value takes at least two bytes, so most batches are too short to need a count.
    this.#shouldCountValues = bytes.length > 2 * MAX_BATCH_VALUES;
  }

  async parseAll(): Promise<void> {
    while (this.parseSome()) await setImmediate();
  }

  /** Parses the lines that start in the next {@link YIELD_BYTES}. Returns whether any are left. */
  parseSome(): boolean {
    const { events } = this;
    let span = this.#spans[events.length];
    const end = (span?.start ?? 0) + YIELD_BYTES;
    for (; span !== undefined && span.start < end; span = this.#spans[events.length]) {
      const wire = this.#parse(span);
      events.push(wire);
      this.#count(wire);
    }
    return span !== undefined;
  }

  #parse({ start, end, line }: LineSpan): WireEvent {
    try {
      return this.#lines.parse(start, end);
    } catch (error) {
      // A single Event may be indented.
      const isLine = this.#shape === 'batch' && error instanceof EnvelopeError;
      const location = { index: this.events.length, line };
      throw locate(error, location, isLine ? describeLineError(error) : undefined);
    }
  }

  #count(wire: WireEvent): void {
    if (this.#shouldCountValues) this.#valueCount += countJsonValues(wire.json);
    if (this.#valueCount > MAX_BATCH_VALUES) {
      throw tooLarge('too-many-values', `the batch has more than ${MAX_BATCH_VALUES} JSON values`);
    }
    if (this.#sessions === undefined) return;
    const { session } = attributesOf(wire);
    if (session !== undefined && this.#sessions.add(session).size > this.#maxSessions) {
      const detail = `the batch spans more than ${this.#maxSessions} sessions. Send it in parts`;
      throw tooLarge('too-many-sessions', detail);
    }
  }
}
