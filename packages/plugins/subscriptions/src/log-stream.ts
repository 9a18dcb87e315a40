// A log as a stream of the subscription model. An Event's offset is its `order` and its `sequence`,
// so those are the same after a restart, and at every replica.
import { setImmediate } from 'node:timers/promises';

import type { AepEvent, WireEvent } from '@aepkit/envelope';
import type { CommittedBatch, Replayed } from '@aepkit/hub';
import type { ReadableLog } from '@aepkit/plugin';
import {
  encodeEventMessage,
  type EventStream,
  eventToMessage,
  type StreamEntry,
  StreamError,
  type StreamPosition,
  type StreamReader,
} from '@aepkit/subscription-model';
import { addListener, ownString, serial } from '@aepkit/utils';

import { formatCursor, type LogCursors, parseCursor, type Place } from './cursor.js';

/** Sockets get a chance to drain after this much text, in UTF-16 units. */
const SLICE_LENGTH = 65_536;
/** The stream fails if more text than this is waiting, as it may for redaction. */
const MAX_PENDING_LENGTH = 33_554_432;

/** The part of a log that some callers may read. */
export interface LogView {
  /** The only senders whose sessions it has. Undefined: all. */
  readonly senders: readonly string[] | undefined;
  /** Returns whether these callers may see an Event. */
  readonly isVisible: (event: AepEvent) => boolean;
  /** Returns the same Events without the content that these callers may not see. */
  readonly lower: (events: readonly WireEvent[]) => Promise<readonly WireEvent[]>;
}

export interface LogStreamOptions {
  readonly log: ReadableLog;
  readonly cursors: LogCursors;
  readonly view: LogView;
  /** Called if the stream can't go on. Its consumers have to resume on a new one. */
  readonly onError: (error: unknown) => void;
}

interface Logged {
  readonly wire: WireEvent;
  readonly offset: number;
  /** Whether a replay returns it. */
  readonly stored: boolean;
}

/** Follows the commits of a log until you close it. */
export class LogStream implements EventStream {
  readonly close: () => void;
  readonly #options: LogStreamOptions;
  readonly #listeners = new Set<(entries: readonly StreamEntry[]) => void>();
  readonly #inOrder = serial();
  /** Offset up to which the listeners have all Events. */
  #head: number;
  /** A cursor of the log at or after `#head`. */
  #logCursor: string;
  #pendingLength = 0;

  constructor(options: LogStreamOptions) {
    const { log, cursors } = options;
    this.#options = options;
    this.#head = log.offset();
    this.#logCursor = cursors.cursor();
    this.close = log.onCommit((batch) => this.#enqueue(batch));
  }

  head(): StreamPosition {
    return this.#toPosition({ offset: this.#head, knownUpTo: 0 });
  }

  onAppend(listener: (entries: readonly StreamEntry[]) => void): () => void {
    return addListener(this.#listeners, listener);
  }

  async open(cursor: string): Promise<StreamReader | undefined> {
    const { log, cursors } = this.#options;
    const parsed = await parseCursor(cursor, cursors);
    if (parsed === undefined) return undefined;
    // The cursor may come from a replica that is ahead of us.
    await log.sync?.();
    await this.#inOrder(() => undefined);
    const place = { ...parsed, knownUpTo: Math.min(parsed.knownUpTo, this.#head) };
    return (await this.#canResume(place)) ? this.#createReader(place) : undefined;
  }

  read({ order }: StreamPosition): StreamReader {
    return this.#createReader({ offset: order, knownUpTo: 0 });
  }

  #enqueue(batch: CommittedBatch): void {
    const { cursors, onError } = this.#options;
    if (this.#pendingLength > MAX_PENDING_LENGTH) {
      onError(new Error('Events arrive faster than they can be passed on'));
      return;
    }
    const length = batch.events.reduce((sum, { json }) => sum + json.length, 0);
    this.#pendingLength += length;
    this.#logCursor = cursors.cursor();
    this.#inOrder(() => this.#announce(batch))
      .catch(onError)
      .finally(() => {
        this.#pendingLength -= length;
      });
  }

  async #announce(batch: CommittedBatch): Promise<void> {
    for (const slice of sliceCommit(batch, this.#head, this.#options.view.senders)) {
      if (this.#listeners.size === 0) break;
      const entries = await this.#toEntries(slice, 0);
      this.#head = entries.at(-1)?.order ?? this.#head;
      if (entries.length > 0) for (const listener of [...this.#listeners]) listener(entries);
      if (this.#head < batch.offset) await setImmediate();
    }
    this.#head = batch.offset;
  }

  /** A log may only notice a later loss when it gets there. The subscription then expires. */
  async #canResume({ offset, knownUpTo }: Place): Promise<boolean> {
    const after = Math.max(offset, knownUpTo);
    try {
      await Array.fromAsync(this.#replay({ offset: after, knownUpTo }, after + 1));
      return true;
    } catch (error) {
      if (error instanceof StreamError) return false;
      throw error;
    }
  }

  #createReader(from: Place): StreamReader {
    const chunks = this.#replay(from, this.#head);
    return {
      upTo: this.head(),
      next: async () => {
        // A log in memory never waits, so a long replay without a match would block the process.
        await setImmediate();
        const { value } = await chunks.next();
        return value && (await this.#toEntries(value.flatMap(toLogged), from.knownUpTo));
      },
      close: () => void chunks.return(undefined).catch(() => undefined),
    };
  }

  async *#replay(
    { offset, knownUpTo }: Place,
    upTo: number,
  ): AsyncGenerator<readonly Replayed[], undefined> {
    const { log, view } = this.#options;
    const hint = view.senders && { sessions: new Set(await log.findSessions?.(view.senders)) };
    try {
      if (offset < knownUpTo) {
        yield* log.replay({ type: 'offset', offset, skipEvicted: true }, knownUpTo, hint);
      }
      yield* log.replay({ type: 'offset', offset: Math.max(offset, knownUpTo) }, upTo, hint);
    } catch (cause) {
      if (ownString(cause, 'code') !== 'replay-evicted') throw cause;
      throw new StreamError('evicted', 'the log no longer has the next Event', { cause });
    }
  }

  async #toEntries(events: readonly Logged[], knownUpTo: number): Promise<StreamEntry[]> {
    const { view } = this.#options;
    const visible = events.filter(({ wire }) => view.isVisible(wire.event));
    const lowered = await view.lower(visible.map(({ wire }) => wire));
    return visible.flatMap(({ offset, stored }, index) => {
      const wire = lowered[index];
      if (wire === undefined) return [];
      let text: string | undefined;
      return {
        ...this.#toPosition({ offset, knownUpTo }),
        message: eventToMessage(wire.event),
        text() {
          text ??= encodeEventMessage(wire);
          return text;
        },
        sequence: offset,
        bytes: wire.json.length,
        stored,
      };
    });
  }

  #toPosition(place: Place): StreamPosition {
    return { order: place.offset, cursor: formatCursor(place, this.#logCursor) };
  }
}

/** Yields the new Events of the `wanted` senders, from a commit that follows the offset `after`. */
function* sliceCommit(
  { events, admissions, offsets, senders }: CommittedBatch,
  after: number,
  wanted: LogView['senders'],
): Generator<readonly Logged[]> {
  const slice: Logged[] = [];
  let offset = after;
  let length = 0;
  for (const [index, wire] of events.entries()) {
    if (admissions[index] === 'duplicate') continue;
    const stored = admissions[index] === 'admitted';
    offset = offsets?.[index] ?? offset + Number(stored);
    if (wanted?.includes(senders?.[index] ?? '') === false) continue;
    slice.push({ wire, offset, stored });
    length += wire.json.length;
    if (length < SLICE_LENGTH) continue;
    yield slice.splice(0);
    length = 0;
  }
  if (slice.length > 0) yield slice;
}

function toLogged(step: Replayed): Logged[] {
  if (step.type !== 'event') return [];
  if (step.offset === undefined) throw new TypeError('the log replayed no offset for an Event');
  return [{ wire: step.wire, offset: step.offset, stored: true }];
}
