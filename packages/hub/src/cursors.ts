// When consumers get a cursor. See spec/aepkit-cursor.md.
import { isCursor } from '@aepkit/envelope/wire';
import { after, backgroundTimers, ignoreErrors } from '@aepkit/utils';

import type { EventLog, LogOffset } from './event-log.js';

/** Interval between the cursors of a consumer that gets Events, in milliseconds. */
const TICK_MS = 1000;
/** One that gets none needs a cursor now and then too, or its old one would go stale. */
const QUIET_TICKS = 5;

/** A connection with a subscription that has asked for cursors. */
export interface CursorConsumer {
  offerCursor(evenIfQuiet: boolean): void;
  withdrawCursor(): void;
}

/** Offers cursors while the log moves. Its one timer rests while nothing is committed. */
export class Cursors {
  readonly isOffered: boolean;
  readonly consumers: Set<CursorConsumer> = new Set<CursorConsumer>();
  readonly #log: EventLog;
  #ticks = 0;
  /** The last tick that the latest commit needs. */
  #lastTick = 0;
  #cancelTick: (() => void) | undefined;
  #cached: { readonly offset: LogOffset; readonly cursor: string | undefined } | undefined;

  /** A cursor can be made to point anywhere, so it's offered only where `from: "all"` is. */
  constructor({ log, replayAll }: { readonly log: EventLog; readonly replayAll: boolean }) {
    this.#log = log;
    this.isOffered = replayAll && log.cursor !== undefined && log.resolveCursor !== undefined;
  }

  /** Returns the cursor for the offset of fan-out, unless the log is already further. */
  at(offset: LogOffset): string | undefined {
    if (this.#log.offset() !== offset) return undefined;
    if (this.#cached?.offset !== offset) {
      this.#cached = { offset, cursor: ignoreErrors(() => this.#log.cursor?.()) };
      queueMicrotask(() => {
        this.#cached = undefined;
      });
    }
    return this.#cached.cursor;
  }

  /** `CURSOR~OFFSET` is a place in a replay: the log's later cursor vouches for that offset. */
  async resolve(cursor: string): Promise<LogOffset | undefined> {
    if (!isCursor(cursor)) return undefined;
    const [ofLog = '', reached = Infinity] = cursor.split('~');
    const offset = await this.#log.resolveCursor?.(ofLog);
    return offset === undefined ? undefined : Math.min(offset, Number(reached));
  }

  committed(): void {
    if (this.consumers.size === 0) return;
    this.#cancelTick ??= after(backgroundTimers, TICK_MS, this.#tick);
    this.#lastTick = this.#ticks + QUIET_TICKS;
  }

  /** Tells all consumers of a loss that no gap marker can name. */
  withdraw(): void {
    for (const consumer of this.consumers) consumer.withdrawCursor();
  }

  remove(consumer: CursorConsumer): void {
    this.consumers.delete(consumer);
    if (this.consumers.size > 0) return;
    this.#cancelTick?.();
    this.#cancelTick = undefined;
  }

  offer(evenIfQuiet: boolean): void {
    for (const consumer of this.consumers) consumer.offerCursor(evenIfQuiet);
  }

  readonly #tick = (): void => {
    this.#ticks += 1;
    this.#cancelTick =
      this.#ticks < this.#lastTick ? after(backgroundTimers, TICK_MS, this.#tick) : undefined;
    this.offer(this.#ticks % QUIET_TICKS === 0);
  };
}
