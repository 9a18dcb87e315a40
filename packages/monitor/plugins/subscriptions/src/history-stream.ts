// The history as a stream of the subscription model. An offset of the history is the `order` and
// the `sequence` of its Event, so a cursor stays valid across restarts and collectors of one store.
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import type { History, StoredEvent } from '@aepkit/history';
import {
  encodeEventMessage,
  type EventStream,
  eventToMessage,
  type StreamEntry,
  StreamError,
  type StreamPosition,
  type StreamReader,
} from '@aepkit/subscription-model';
import { addListener, coalesced, ownString } from '@aepkit/utils';

import { type Cursor, formatCursor, parseCursor } from './cursor.js';

/** Limits of one read. A consumer that catches up keeps its result in memory. */
const MAX_READ_EVENTS = 256;
const MAX_READ_BYTES = 262_144;

/** The part of a history that some callers may read. */
export interface HistoryView {
  /** The only senders whose sessions it has. Undefined: all. */
  readonly senders: readonly string[] | undefined;
  /** Returns whether these callers may see an Event. */
  readonly isVisible: (event: AepEvent) => boolean;
  /** Returns the same Events without the content that these callers may not see. */
  readonly lower: (events: readonly WireEvent[]) => Promise<readonly WireEvent[]>;
}

/** Options of {@link HistoryStream}. */
export interface HistoryStreamOptions {
  readonly history: History;
  /** Name of the history in cursors. */
  readonly id: string;
  readonly view: HistoryView;
  /** Called if new Events cannot be read. */
  readonly onError: (error: unknown) => void;
}

/**
 * Reads new and old Events from the history in the same way, so that one rule decides who sees
 * them. It follows the commits until you close it.
 */
export class HistoryStream implements EventStream {
  readonly close: () => void;
  readonly #options: HistoryStreamOptions;
  readonly #listeners = new Set<(entries: readonly StreamEntry[]) => void>();
  readonly #follow = coalesced(() => this.#readNew());
  /** Offset up to which the listeners have got all Events. */
  #head: number;

  constructor(options: HistoryStreamOptions) {
    const { history, onError } = options;
    this.#options = options;
    this.#head = history.offset();
    this.close = history.onCommit(() => void this.#follow().catch(onError));
  }

  head(): StreamPosition {
    return this.#toPosition({ offset: this.#head, knownUpTo: 0 });
  }

  onAppend(listener: (entries: readonly StreamEntry[]) => void): () => void {
    return addListener(this.#listeners, listener);
  }

  async open(text: string): Promise<StreamReader | undefined> {
    const { history, id } = this.#options;
    // The cursor may come from another collector of the same store, which has newer Events.
    await history.sync?.();
    await this.#follow();
    const cursor = parseCursor(text, id, this.#head);
    if (cursor === undefined || (await this.#hasDeletions(cursor))) return undefined;
    return this.#createReader(cursor);
  }

  read({ order }: StreamPosition): StreamReader {
    return this.#createReader({ offset: order, knownUpTo: 0 });
  }

  async #readNew(): Promise<void> {
    const upTo = this.#options.history.offset();
    while (this.#head < upTo) {
      const { entries, offset } = await this.#readSome({ offset: this.#head, knownUpTo: 0 }, upTo);
      this.#head = offset;
      if (entries.length > 0) for (const listener of [...this.#listeners]) listener(entries);
    }
  }

  #createReader(from: Cursor): StreamReader {
    const upTo = this.head();
    let cursor = from;
    const next = async (): Promise<readonly StreamEntry[] | undefined> => {
      if (cursor.offset >= upTo.order) return undefined;
      const { entries, offset } = await this.#readSome(cursor, upTo.order);
      // After the read, because a session can be deleted at any time before it.
      if (await this.#hasDeletions(cursor)) {
        throw new StreamError('evicted', 'a session was deleted before its Events were sent');
      }
      cursor = { ...cursor, offset };
      return entries;
    };
    return { upTo, next, close: () => undefined };
  }

  /** Returns the next visible Events, and the offset up to which it has looked. */
  async #readSome(
    { offset: after, knownUpTo }: Cursor,
    upTo: number,
  ): Promise<{ readonly entries: StreamEntry[]; readonly offset: number }> {
    const { history, view } = this.#options;
    const { events, offset } = await readPage(history, { after, upTo, senders: view.senders });
    const visible = events.filter(({ event }) => view.isVisible(event));
    const lowered = await view.lower(visible);
    const entries = lowered.map((wire, index) =>
      this.#toEntry(wire, { offset: visible[index]?.offset ?? offset, knownUpTo }),
    );
    return { entries, offset };
  }

  /** `events` skips deleted Events silently. Only a replay of the log reports them. */
  async #hasDeletions({ offset, knownUpTo }: Cursor): Promise<boolean> {
    const after = Math.max(offset, knownUpTo);
    try {
      const replay = this.#options.history.replay({ type: 'offset', offset: after }, after + 1);
      await Array.fromAsync(replay);
      return false;
    } catch (error) {
      if (ownString(error, 'code') === 'replay-evicted') return true;
      throw error;
    }
  }

  #toEntry(wire: WireEvent, cursor: Cursor): StreamEntry {
    let text: string | undefined;
    return {
      ...this.#toPosition(cursor),
      message: eventToMessage(wire.event),
      text() {
        text ??= encodeEventMessage(wire);
        return text;
      },
      sequence: cursor.offset,
      bytes: wire.json.length,
      stored: true,
    };
  }

  #toPosition(cursor: Cursor): StreamPosition {
    return { order: cursor.offset, cursor: formatCursor(cursor, this.#options.id) };
  }
}

/** Returns the next Events, and the offset up to which there are no others. */
async function readPage(
  history: History,
  { upTo, ...query }: Pick<HistoryView, 'senders'> & Record<'after' | 'upTo', number>,
): Promise<{ readonly events: readonly StoredEvent[]; readonly offset: number }> {
  const events: StoredEvent[] = [];
  let bytes = 0;
  for await (const stored of history.events({ ...query, limit: MAX_READ_EVENTS })) {
    if (stored.offset > upTo) break;
    events.push(stored);
    bytes += stored.json.length;
    if (events.length === MAX_READ_EVENTS || bytes >= MAX_READ_BYTES) {
      return { events, offset: stored.offset };
    }
  }
  return { events, offset: upTo };
}
