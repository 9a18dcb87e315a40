import { createId } from '@aepkit/envelope';
import {
  addListener,
  BoundedMap,
  checkLimit,
  checkOptionNames,
  fitToHeap,
  type OptionNames,
} from '@aepkit/utils';

import { StreamError } from './errors.js';
import type { Message } from './message.js';

/** The cursor for everything that's still stored, or with `:CURSOR`, for what follows that one. */
export const EARLIEST = 'earliest';

/** Splits off any `earliest` prefix. The remaining cursor may be empty. */
export function splitEarliest(text: string): { isEarliest: boolean; cursor: string } {
  const cursor = text.replace(/^(?:earliest(?::|$))+/, '');
  return { isEarliest: cursor !== text, cursor };
}

/** A position between two events of a stream. */
export interface StreamPosition {
  /** Increases with each replayable event. Only comparable within one running stream. */
  readonly order: number;
  /** The opaque form of this position, which consumers send back to resume (§5). */
  readonly cursor: string;
}

/** An event and the position just after it. */
export interface StreamEntry extends StreamPosition {
  readonly message: Message;
  /**
   * The message as one line of JSON, if it was published as text. It is delivered unchanged except
   * for `delivery`, so numbers above 2^53 stay exact.
   *
   * @defaultValue `JSON.stringify` of the message
   */
  readonly text?: () => string;
  /** `delivery.sequence` (C1). Never decreases within a stream. */
  readonly sequence: number;
  /** Approximate size in bytes, for the limits of a delivery window. */
  readonly bytes: number;
  /** False if the event can't be replayed, in which case it's delivered once as `best_effort`. */
  readonly stored: boolean;
}

/** Reads a stream in order, up to where it ended when the reader was created. */
export interface StreamReader {
  /** The last position to read. */
  readonly upTo: StreamPosition;
  /**
   * Returns the next batch, which may be empty, or `undefined` at the end.
   *
   * @throws {@link StreamError} `evicted` if the next event was dropped
   */
  next(): Promise<readonly StreamEntry[] | undefined> | readonly StreamEntry[] | undefined;
  close(): void;
}

/**
 * A producer's ordered, replayable events. Use `memoryStream`, or implement this over your own
 * storage.
 */
export interface EventStream {
  /** Returns the position after the newest event. */
  head(): StreamPosition;
  /**
   * Calls the listener for new events, in order and after `head` has moved. An empty batch says
   * that `head` has moved past events that aren't for this stream. Returns a function that removes
   * the listener.
   */
  onAppend(listener: (entries: readonly StreamEntry[]) => void): () => void;
  /**
   * Reads after a consumer's cursor (S-O15). Returns `undefined` if the cursor belongs to another
   * stream or its events were dropped (S-O18). Our client then reports a gap and asks for
   * `earliest:CURSOR`, meaning whatever is left. If that fails too, it continues with new events.
   */
  open(cursor: string): Promise<StreamReader | undefined> | StreamReader | undefined;
  /** Reads the events after a position. */
  read(after: StreamPosition): StreamReader;
  /**
   * Adds an event, with its text if there is one. Missing if the stream reads from an event log.
   */
  append?(message: Message, text?: string): StreamPosition;
}

const DEFAULT_MAX_EVENTS = 10_000;
const DEFAULT_MAX_BYTES = /* @__PURE__ */ fitToHeap(67_108_864);
/** Maximum number of entries per read. */
const CHUNK_EVENTS = 256;
/** Estimated memory of an entry without its message, in bytes. */
const ENTRY_BYTES = 256;

export interface MemoryStreamOptions {
  /**
   * The stream's name in cursors. Never reuse one, or old cursors would point at different events.
   *
   * @defaultValue a new unique name
   */
  readonly id?: string;
  /**
   * Maximum number of stored events.
   *
   * @defaultValue 10_000
   */
  readonly maxEvents?: number;
  /**
   * Maximum size of all stored events in bytes, as JSON text plus a constant per event.
   *
   * @defaultValue 64 MiB, or a sixteenth of a smaller heap
   */
  readonly maxBytes?: number;
}

const OPTIONS: OptionNames<MemoryStreamOptions> = { id: true, maxEvents: true, maxBytes: true };

/**
 * Creates an {@link EventStream} that keeps recent events in memory. Cursors have the form
 * `<id>:<sequence>` (C6), and are rejected once a later event has been evicted, so gaps never go
 * unnoticed (S-O18). `earliest` and `earliest:CURSOR` skip whatever is gone.
 *
 * @throws RangeError if a limit is invalid
 * @example
 * ```ts
 * const stream = memoryStream({ maxEvents: 100 });
 * const producer = new SubscriptionProducer({ source: 'memory:main', stream });
 * ```
 */
export function memoryStream(
  options: MemoryStreamOptions = {},
): EventStream & { append(message: Message, text?: string): StreamPosition } {
  checkOptionNames('memoryStream', options, OPTIONS);
  const id = options.id ?? `stream_${createId()}`;
  const maxEvents = checkLimit('maxEvents', options.maxEvents ?? DEFAULT_MAX_EVENTS, 0);
  const maxBytes = checkLimit('maxBytes', options.maxBytes ?? DEFAULT_MAX_BYTES, 0);
  const listeners = new Set<(entries: readonly StreamEntry[]) => void>();
  /** Keyed by `order`, and contiguous up to `headOrder`. */
  const buffer = new BoundedMap<StreamEntry>(maxEvents, { maxSize: maxBytes });
  let headOrder = 0;

  const positionAt = (order: number): StreamPosition => ({ order, cursor: `${id}:${order}` });
  const entryAt = (order: number): StreamEntry => {
    const entry = buffer.get(String(order));
    if (entry === undefined) {
      throw new StreamError('evicted', 'the stream has dropped the next event');
    }
    return entry;
  };
  const read = ({ order }: StreamPosition): StreamReader => {
    const upTo = positionAt(headOrder);
    const next = (): StreamEntry[] | undefined => {
      const entries: StreamEntry[] = [];
      while (order < upTo.order && entries.length < CHUNK_EVENTS) {
        order += 1;
        entries.push(entryAt(order));
      }
      return entries.length > 0 ? entries : undefined;
    };
    return { upTo, next, close: () => undefined };
  };

  return {
    head: () => positionAt(headOrder),
    onAppend: (listener) => addListener(listeners, listener),
    open(text) {
      const { isEarliest, cursor } = splitEarliest(text);
      const order = Number(cursor.slice(id.length + 1));
      const isStored =
        order === headOrder || (Number.isInteger(order) && buffer.has(String(order + 1)));
      // Comparing the strings rejects other streams' cursors and non-canonical numbers such as
      // `01`.
      if (isStored && cursor === positionAt(order).cursor) return read(positionAt(order));
      return isEarliest ? read(positionAt(headOrder - buffer.size)) : undefined;
    },
    read,
    append(message, text) {
      headOrder += 1;
      const position = positionAt(headOrder);
      // A message with its text needs twice the memory.
      const size = text === undefined ? JSON.stringify(message).length : 2 * text.length;
      const entry: StreamEntry = {
        ...position,
        sequence: headOrder,
        message,
        bytes: size,
        stored: true,
        ...(text === undefined ? {} : { text: () => text }),
      };
      // If the event is too large to store, drop the older ones too, since replaying them would
      // leave a gap.
      if (!buffer.set(String(headOrder), entry, size + ENTRY_BYTES)) buffer.clear();
      for (const listener of [...listeners]) listener([entry]);
      return position;
    },
  };
}
