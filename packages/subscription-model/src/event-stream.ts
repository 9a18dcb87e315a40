// Marks such as §3, C2 and S-O15 refer to spec/subscription-model.md.
import { createId } from '@aepkit/envelope';
import { addListener, BoundedMap, checkLimit } from '@aepkit/utils';

import { StreamError } from './errors.js';
import type { Message } from './message.js';

/** A position between two events of a stream. */
export interface StreamPosition {
  /**
   * Increases with each event that can be read again. Only comparable within one running stream.
   */
  readonly order: number;
  /**
   * The position as a string that consumers get and send back to resume (§5). The format is private
   * to the stream.
   */
  readonly cursor: string;
}

/** An event of a stream, with the position after it. */
export interface StreamEntry extends StreamPosition {
  readonly message: Message;
  /**
   * The message as one line of JSON, if it was published as text. It is delivered unchanged except
   * for `delivery`, so numbers above 2^53 stay exact. Default: `JSON.stringify` of the message.
   */
  readonly text?: () => string;
  /** `delivery.sequence` (C1). Never decreases within a stream. */
  readonly sequence: number;
  /** Approximate size in bytes, for the limits of a delivery window. */
  readonly bytes: number;
  /**
   * False if the stream cannot return the event again. It is then delivered once, in `best_effort`
   * mode.
   */
  readonly stored: boolean;
}

/** Reads a stream in order, up to where it ended when the reader was created. */
export interface StreamReader {
  /** The last position to read. */
  readonly upTo: StreamPosition;
  /**
   * Returns the next events, sometimes an empty list, and `undefined` at the end. Throws or rejects
   * with `StreamError` `evicted` for dropped events.
   */
  next(): Promise<readonly StreamEntry[] | undefined> | readonly StreamEntry[] | undefined;
  /** Stops reading. */
  close(): void;
}

/**
 * The published events of a producer, in order, and how far back they can be read. Use
 * `memoryStream`, or implement it over your own storage.
 */
export interface EventStream {
  /** Returns the position after the newest event. */
  head(): StreamPosition;
  /**
   * Calls the listener for new events, in order and after `head` has moved. Returns a function that
   * removes the listener.
   */
  onAppend(listener: (entries: readonly StreamEntry[]) => void): () => void;
  /**
   * Reads after a consumer's cursor (S-O15). Returns `undefined` if the cursor belongs to another
   * stream or its events were dropped (S-O18).
   */
  open(cursor: string): Promise<StreamReader | undefined> | StreamReader | undefined;
  /** Reads after a position of this stream. */
  read(after: StreamPosition): StreamReader;
  /**
   * Adds an event, with its text if there is one. Missing if the stream reads from an event log.
   */
  append?(message: Message, text?: string): StreamPosition;
}

/** Maximum number of entries per read. */
const CHUNK_EVENTS = 256;
/** Estimated memory of an entry without its message, in bytes. */
const ENTRY_BYTES = 256;

/** Options of {@link memoryStream}. */
export interface MemoryStreamOptions {
  /**
   * Name of the stream in cursors. Default: a new unique name. Do not reuse a name, because old
   * cursors would then match other events.
   */
  readonly id?: string;
  /** Maximum number of stored events. Default: 10,000. */
  readonly maxEvents?: number;
  /**
   * Maximum size of all stored events in bytes, as JSON text plus a constant per event. Default: 64
   * MiB.
   */
  readonly maxBytes?: number;
}

/**
 * Creates an {@link EventStream} that stores the last events in memory. Cursors are
 * `<id>:<sequence>` (C6). If an event after a cursor was dropped, the cursor is rejected, so that
 * no gap goes unnoticed (S-O18).
 *
 * @throws RangeError for an invalid option
 *
 * @example
 * const stream = memoryStream({ maxEvents: 100 });
 * const producer = new SubscriptionProducer({ source: 'memory:main', stream });
 */
export function memoryStream(
  options: MemoryStreamOptions = {},
): EventStream & { append(message: Message, text?: string): StreamPosition } {
  const id = options.id ?? `stream_${createId()}`;
  const maxEvents = checkLimit('maxEvents', options.maxEvents ?? 10_000, 0);
  const maxBytes = checkLimit('maxBytes', options.maxBytes ?? 67_108_864, 0);
  const listeners = new Set<(entries: readonly StreamEntry[]) => void>();
  /** Entries by their order, without gaps up to `newest`. */
  const stored = new BoundedMap<StreamEntry>(maxEvents, { maxSize: maxBytes });
  let newest = 0;

  const positionAt = (order: number): StreamPosition => ({ order, cursor: `${id}:${order}` });
  const entryAt = (order: number): StreamEntry => {
    const entry = stored.get(String(order));
    if (entry === undefined) {
      throw new StreamError('evicted', 'the stream has dropped the next event');
    }
    return entry;
  };
  const read = ({ order }: StreamPosition): StreamReader => {
    const upTo = positionAt(newest);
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
    head: () => positionAt(newest),
    onAppend: (listener) => addListener(listeners, listener),
    open(cursor) {
      const order = Number(cursor.slice(id.length + 1));
      const isStored =
        order === newest || (Number.isInteger(order) && stored.has(String(order + 1)));
      // The comparison rejects the id of another stream, and other forms of the number, such as
      // `01`.
      return isStored && cursor === positionAt(order).cursor ? read(positionAt(order)) : undefined;
    },
    read,
    append(message, text) {
      newest += 1;
      const position = positionAt(newest);
      // A message with its text needs twice the memory.
      const size = text === undefined ? JSON.stringify(message).length : 2 * text.length;
      const entry: StreamEntry = {
        ...position,
        sequence: newest,
        message,
        bytes: size,
        stored: true,
        ...(text === undefined ? {} : { text: () => text }),
      };
      // If the event is too large to store, drop all older ones too. A replay of them would have a
      // gap.
      if (!stored.set(String(newest), entry, size + ENTRY_BYTES)) stored.clear();
      for (const listener of [...listeners]) listener([entry]);
      return position;
    },
  };
}
