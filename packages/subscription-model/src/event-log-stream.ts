// Marks such as §3, C2 and S-O15 refer to spec/subscription-model.md.
import type { WireEvent } from '@aepkit/envelope';
import { isObject } from '@aepkit/utils';

import { isEvicted, StreamError } from './errors.js';
import { eventToMessage } from './event-message.js';
import type { EventStream, StreamEntry, StreamPosition, StreamReader } from './event-stream.js';
import type { Message } from './message.js';
import { memberText, withMember } from './message-text.js';

/**
 * Result of storing an Event. Only `admitted` Events are replayed. `late` and `unbuffered` ones are
 * new, but only delivered live.
 */
export type LogAdmission = 'admitted' | 'duplicate' | 'late' | 'unbuffered';

/** Events that were committed together. */
export interface LogBatch {
  readonly events: readonly WireEvent[];
  /** One result per Event, in the same order. */
  readonly admissions: readonly LogAdmission[];
  /** Offset after the batch. */
  readonly offset: number;
}

/** A step of a replay. Only Events matter here. */
export type LogStep =
  | { readonly type: 'event'; readonly event: WireEvent }
  | { readonly type: 'exhausted' | 'session-end' };

/**
 * The functions of an event log that cursors need. The `EventLog` in `@aepkit/hub` implements them,
 * in memory and on disk, but this package does not depend on it.
 */
export interface EventLogLike {
  /** Offset after the last committed batch. Offsets only increase. */
  offset(): number;
  /**
   * Calls the listener for each committed batch, in order. Returns a function that removes the
   * listener.
   */
  onCommit(listener: (batch: LogBatch) => void): () => void;
  /**
   * Returns all admitted Events between two offsets in log order. Throws `replay-evicted` if one
   * was dropped.
   */
  replay(
    from: { readonly type: 'offset'; readonly offset: number },
    upTo: number,
  ): AsyncIterable<readonly LogStep[]>;
}

/** Options of {@link eventLogStream}. */
export interface EventLogStreamOptions {
  /**
   * Name of the stream in cursors. Keep it for as long as the log exists, because consumers return
   * with old cursors.
   */
  readonly id: string;
  /**
   * Converts an Event to a message, or returns `undefined` to omit it. Default: `eventToMessage`.
   */
  readonly toMessage?: (event: WireEvent['event']) => Message | undefined;
}

/**
 * Maximum number of remembered commit offsets. The cursor of a replayed Event counts from the
 * nearest known offset before that Event. A cursor expires when the log drops the first Event after
 * its offset, so a nearer offset keeps it valid for longer.
 */
const MAX_OFFSETS = 1_024;

/** A position in the log: a number of admitted Events after an offset. */
interface LogPosition {
  readonly offset: number;
  readonly count: number;
}

/**
 * Creates an {@link EventStream} from an event log, so that consumers can resume from the stored
 * history (§5). A cursor is `<id>:<offset>+<n>`: the n-th admitted Event after an offset. It stays
 * valid while the log stores the Events after that offset, even after a restart.
 *
 * Duplicates are omitted. Events that the log does not replay are delivered once, in `best_effort`
 * mode.
 *
 * @example
 * const stream = eventLogStream(history, { id: 'history_1' });
 * const producer = new SubscriptionProducer({ source: 'harness:relay', stream });
 */
export function eventLogStream(log: EventLogLike, options: EventLogStreamOptions): EventStream {
  return new LogStream(log, options);
}

class LogStream implements EventStream {
  readonly #log: EventLogLike;
  readonly #options: EventLogStreamOptions;
  readonly #listeners = new Set<(entries: readonly StreamEntry[]) => void>();
  /** Offsets between recent commits, ascending. */
  readonly #offsets: number[] = [];
  /** Offset after the last commit that the listeners know. */
  #offset: number;
  /** Number of admitted Events that this process has seen. */
  #order = 0;
  #unlisten: (() => void) | undefined;

  constructor(log: EventLogLike, options: EventLogStreamOptions) {
    this.#log = log;
    this.#options = options;
    this.#offset = log.offset();
  }

  head(): StreamPosition {
    return { order: this.#order, cursor: `${this.#options.id}:${this.#offset}+0` };
  }

  onAppend(listener: (entries: readonly StreamEntry[]) => void): () => void {
    if (this.#listeners.size === 0) {
      this.#offset = this.#log.offset();
      this.#unlisten = this.#log.onCommit((batch) => this.#committed(batch));
    }
    this.#listeners.add(listener);
    return () => {
      // The log lives longer than its producers and must not keep them in memory.
      if (this.#listeners.delete(listener) && this.#listeners.size === 0) this.#unlisten?.();
    };
  }

  async open(cursor: string): Promise<StreamReader | undefined> {
    const position = parseCursor(cursor, this.#options.id);
    if (
      position === undefined ||
      position.offset > this.#offset ||
      (position.offset === this.#offset && position.count > 0)
    ) {
      return undefined;
    }
    // The cursor may be from an earlier process, so its order is unknown: NaN. A replay does not
    // use it.
    try {
      // Check that the log still contains the position and the next Event.
      for await (const entries of this.#readEntries(position, NaN, this.#offset)) {
        if (entries.length > 0) break;
      }
    } catch (error) {
      if (isEvicted(error)) return undefined;
      throw error;
    }
    // The entries of the check are not reused, because a waiting replay must not keep events in
    // memory.
    return this.read({ cursor, order: NaN });
  }

  read({ cursor, order }: StreamPosition): StreamReader {
    // Only cursors of this stream get here, so parsing succeeds. `open` checks those of consumers.
    const from = parseCursor(cursor, this.#options.id) ?? { offset: this.#offset, count: 0 };
    const chunks = this.#readEntries(from, order, this.#offset);
    return {
      upTo: this.head(),
      next: async () => (await chunks.next()).value,
      close: () => void chunks.return(undefined).catch(() => undefined),
    };
  }

  #committed({ events, admissions, offset }: LogBatch): void {
    const position = { offset: this.#offset, count: 0 };
    const entries = events.flatMap((event, at) => {
      if (admissions[at] === 'duplicate') return [];
      const stored = admissions[at] === 'admitted';
      if (stored) position.count += 1;
      const entry = this.#createEntry(event, this.#order + position.count, position, offset);
      return entry === undefined ? [] : { ...entry, stored };
    });
    if (offset > this.#offset) this.#offsets.push(this.#offset);
    if (this.#offsets.length > MAX_OFFSETS) this.#offsets.shift();
    this.#offset = offset;
    this.#order += position.count;
    if (entries.length > 0) for (const listener of [...this.#listeners]) listener(entries);
  }

  /**
   * Reads up to the offset `upTo`, one commit at a time, so that each cursor has the newest
   * possible offset. `order` is that of `from`.
   */
  async *#readEntries(
    from: LogPosition,
    order: number,
    upTo: number,
  ): AsyncGenerator<StreamEntry[], undefined> {
    let position = { offset: from.offset, count: 0 };
    // The log can only start at an offset. The Events between it and the cursor are counted, but
    // skipped.
    let sinceCursor = -from.count;
    const commits = this.#offsets.filter((known) => known > from.offset && known < upTo);
    try {
      for (const stop of [...commits, upTo]) {
        const replay = this.#log.replay({ type: 'offset', offset: position.offset }, stop);
        for await (const steps of replay) {
          yield steps.flatMap((step) => {
            if (step.type !== 'event') return [];
            position.count += 1;
            sinceCursor += 1;
            if (sinceCursor <= 0) return [];
            return this.#createEntry(step.event, order + sinceCursor, position, stop) ?? [];
          });
        }
        position = { offset: stop, count: 0 };
      }
    } catch (cause) {
      throw isObject(cause) && cause.code === 'replay-evicted'
        ? new StreamError('evicted', 'the stream has dropped the next event', { cause })
        : cause;
    }
    if (sinceCursor < 0) {
      throw new StreamError('evicted', 'the log does not contain the position of the cursor');
    }
  }

  #createEntry(
    { event, json }: WireEvent,
    order: number,
    { offset, count }: LogPosition,
    nextOffset: number,
  ): StreamEntry | undefined {
    const { id, toMessage = eventToMessage } = this.#options;
    const message = toMessage(event);
    if (message === undefined) return undefined;
    // Offsets need not grow by one per Event. `sequence` must never decrease, so it is limited to
    // the offset from which later Events count.
    const entry = {
      order,
      cursor: `${id}:${offset}+${count}`,
      message,
      sequence: Math.min(offset + count, nextOffset),
      bytes: json.length,
      stored: true,
    };
    if (event.data === undefined || message.payload !== event.data) return entry;
    // Use the original text of `data`, so that numbers above 2^53 stay exact.
    const text = (): string => {
      const withoutPayload = JSON.stringify({ ...message, payload: null });
      return withMember(withoutPayload, 'payload', memberText(json, 'data') ?? 'null');
    };
    return { ...entry, text };
  }
}

function parseCursor(cursor: string, id: string): LogPosition | undefined {
  if (!cursor.startsWith(`${id}:`)) return undefined;
  const match = /^(0|[1-9][0-9]{0,15})\+(0|[1-9][0-9]{0,15})$/.exec(cursor.slice(id.length + 1));
  return match === null ? undefined : { offset: Number(match[1]), count: Number(match[2]) };
}
