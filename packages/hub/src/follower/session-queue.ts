import { Fifo } from '@aepkit/utils';

import type { LogOffset } from '../event-log.js';
import type { Entry } from './contracts.js';

/** The Events after one offset, up to and including another. */
export interface Range {
  readonly after: LogOffset;
  readonly upTo: LogOffset;
}

/** A session's unhandled Events, in order: first those in memory, then those left in the log. */
export class SessionQueue {
  /** Undefined for the queue of the Events without a session. */
  readonly session: string | undefined;
  /** Of the Events in memory, in UTF-16 code units of JSON. */
  size = 0;
  /** How many of the Events in memory the log can't replay. */
  unreplayable = 0;
  /** The part of the log that has the rest of the queue. */
  unread: Range | undefined;
  readonly #entries = new Fifo<Entry>();
  /** The offsets of the Events in memory that have one. */
  readonly #offsets = new Fifo<LogOffset>();

  constructor(session: string | undefined) {
    this.session = session;
  }

  /** How many Events are in memory. */
  get count(): number {
    return this.#entries.length;
  }

  get first(): Entry | undefined {
    return this.#entries.first;
  }

  /** The offset after which a replay would find the whole queue, unless it would find nothing. */
  get place(): LogOffset | undefined {
    const offset = this.#offsets.first;
    return offset === undefined ? this.unread?.after : offset - 1;
  }

  /** Adds an Event at the end. */
  push(entry: Entry): void {
    // An Event that the log can't replay has to stay in memory, even if it overtakes others there.
    if (this.unread === undefined || entry.offset === undefined) this.#keep(entry);
    else this.unread = { ...this.unread, upTo: entry.offset };
  }

  /** Removes the first Event in memory. */
  shift(): Entry | undefined {
    const entry = this.#entries.shift();
    if (entry === undefined) return undefined;
    this.size -= entry.wire.json.length;
    if (entry.offset === undefined) this.unreplayable -= 1;
    else this.#offsets.shift();
    return entry;
  }

  /** Takes the session's Events from the start of `unread`, which has been read up to `offset`. */
  load(entries: readonly Entry[], offset: LogOffset): void {
    for (const entry of entries) this.#keep(entry);
    const upTo = this.unread?.upTo ?? offset;
    this.unread = offset < upTo ? { after: offset, upTo } : undefined;
  }

  /** Frees the memory of the Events that the log can replay, except for the first `keep`. */
  unload(keep: number): void {
    const { count } = this;
    const upTo = this.unread?.upTo ?? this.#offsets.last;
    let after: LogOffset | undefined;
    for (let index = 0; index < count; index += 1) {
      const entry = this.shift();
      if (entry === undefined) break;
      if (index < keep || entry.offset === undefined) this.#keep(entry);
      else after ??= entry.offset - 1;
    }
    if (after !== undefined && upTo !== undefined) this.unread = { after, upTo };
  }

  #keep(entry: Entry): void {
    this.#entries.push(entry);
    this.size += entry.wire.json.length;
    if (entry.offset === undefined) this.unreplayable += 1;
    else this.#offsets.push(entry.offset);
  }
}
