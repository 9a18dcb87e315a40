import { isInstance } from '@aepkit/utils';

import { DeliveryWindow } from './delivery-window.js';
import { isEvicted, wireError } from './errors.js';
import type { StreamEntry, StreamPosition, StreamReader } from './event-stream.js';
import { strongestMode } from './message.js';
import type { ActiveSubscription, Session } from './producer-state.js';

/** A range of the stream that the session has yet to receive. */
interface Backlog {
  /** The subscription being replayed, or absent when catching up on missed live events. */
  readonly replayOf?: ActiveSubscription;
  /** A replay has a second reader for the events that arrived while its cursor was being opened. */
  readonly readers: StreamReader[];
  /** Events read but not yet delivered, reversed so that `pop` returns the next one. */
  buffered: StreamEntry[];
  /** Number of events replayed so far. */
  count: number;
}

/**
 * Delivers events to one session in stream order. Instead of queuing under backpressure or during a
 * replay, it remembers a position and rereads the stream later, so slow consumers cost no extra
 * memory.
 *
 * `best_effort` events are delivered immediately or dropped, unless the subscription is still
 * catching up (S-O16).
 */
export class SessionDelivery {
  readonly #session: Session;
  /** The delivered events that need an acknowledgement. */
  readonly window: DeliveryWindow;
  /** Processed in FIFO order. */
  readonly #backlogs = new Set<Backlog>();
  /** Position after which events must still be read. `undefined` if the session is up to date. */
  #catchUpFrom: StreamPosition | undefined;
  /** Order of the last event that was delivered or skipped for all subscriptions. */
  #handledUpTo = -1;
  #isReading = false;
  /** Dropped events that the consumer hasn't been told about. */
  #dropped: { readonly lastId: string; readonly count: number } | undefined;

  constructor(session: Session) {
    this.#session = session;
    this.window = new DeliveryWindow(session, () => this.catchUp());
  }

  /**
   * Handles a new matching event; `before` is the position before it. Sends one copy, in the
   * strongest mode (S-O25).
   */
  offer(
    entry: StreamEntry,
    before: StreamPosition,
    subscriptions: readonly ActiveSubscription[],
  ): void {
    const lossless = subscriptions.filter(isLossless);
    if (lossless.length === 0 || !entry.stored) {
      if (this.#session.link.canSend) this.#deliver(entry, subscriptions, 'best_effort');
      else this.#drop(entry);
      return;
    }
    // Already handled while catching up.
    if (entry.order <= this.#handledUpTo) return;
    if (this.#isUpToDate() && this.#hasRoom()) {
      this.#handledUpTo = entry.order;
      this.#deliver(entry, lossless);
    } else {
      this.#catchUpFrom ??= before;
    }
  }

  /**
   * Queues a replay ahead of missed events, unless those are already being read. `catchUp` starts
   * it.
   */
  addReplay(subscription: ActiveSubscription, readers: StreamReader[]): void {
    this.#backlogs.add({ replayOf: subscription, readers, buffered: [], count: 0 });
  }

  drained(): void {
    this.#reportDropped();
    this.window.drained();
    this.catchUp();
  }

  /**
   * Moves cursors past the events that didn't match, before the stream drops those and the cursors
   * go stale (S-O43). Returns `false` if that has to wait until the session is idle.
   */
  checkpoint({ order, cursor }: StreamPosition): boolean {
    const { link, subscriptions } = this.#session;
    if (!link.replay) return true;
    for (const subscription of subscriptions.values()) {
      if (subscription.toldUpTo >= order) continue;
      if (!link.canSend || !this.#isUpToDate() || !this.window.isEmpty) return false;
      subscription.toldUpTo = order;
      this.#reportReplay(subscription, cursor, cursor, 0);
    }
    return true;
  }

  /** Releases the readers and timers of a subscription that has ended. */
  remove(subscription: ActiveSubscription): void {
    this.window.remove(subscription);
    // Only lossless subscriptions read from the stream. Without one, no backlog is needed.
    const wasLast = this.#losslessSubscriptions().length === 0;
    if (wasLast) this.#catchUpFrom = undefined;
    for (const backlog of this.#backlogs) {
      if (wasLast || backlog.replayOf === subscription) this.#discard(backlog);
    }
    this.catchUp();
  }

  /**
   * Delivers replays and missed events while there is room. With a synchronous stream, that happens
   * before it returns.
   */
  catchUp(): void {
    if (!this.#isReading && !this.#isUpToDate()) void this.#drainBacklogs();
  }

  async #drainBacklogs(): Promise<void> {
    this.#isReading = true;
    while (!this.#session.ended && this.#hasRoom() && !this.#isUpToDate()) {
      // Once the replays are done, start on the missed events.
      const [backlog = { readers: [], buffered: [], count: 0 }] = this.#backlogs;
      this.#backlogs.add(backlog);
      try {
        const entry = backlog.buffered.pop();
        if (entry !== undefined) {
          this.#deliverFromBacklog(backlog, entry);
          continue;
        }
        const reader = this.#currentReader(backlog);
        const next = reader.next();
        const entries = isInstance(next, Promise) ? await next : next;
        if (entries !== undefined) backlog.buffered = entries.toReversed();
        // `remove` may have discarded the backlog during the read.
        else if (this.#backlogs.has(backlog)) this.#finishReader(backlog, reader.upTo);
      } catch (error) {
        if (this.#backlogs.has(backlog)) this.#fail(backlog, error);
      }
    }
    this.#isReading = false;
  }

  /** The reader for missed events is created lazily, so that it covers as much as possible. */
  #currentReader({ readers }: Backlog): StreamReader {
    const [current] = readers;
    if (current !== undefined) return current;

    const { stream } = this.#session.core.settings;
    const reader = stream.read(this.#catchUpFrom ?? stream.head());
    readers.push(reader);
    return reader;
  }

  /** Delivers an event that was read from the stream, if a subscription needs it. */
  #deliverFromBacklog(backlog: Backlog, entry: StreamEntry): void {
    const { replayOf } = backlog;
    // Events up to a subscription's `liveAfter` only reach it through its own replay.
    const candidates =
      replayOf === undefined
        ? this.#losslessSubscriptions().filter(
            ({ liveAfter }) => entry.order > Math.max(liveAfter, this.#handledUpTo),
          )
        : [replayOf];
    const matching = candidates.filter(({ filter }) => filter.matches(entry.message));
    if (replayOf === undefined) this.#handledUpTo = Math.max(this.#handledUpTo, entry.order);
    if (matching.length === 0 || !this.#session.isVisible(entry.message)) return;
    backlog.count += 1;
    this.#deliver(entry, matching);
  }

  /** Called when a reader is exhausted. */
  #finishReader(backlog: Backlog, upTo: StreamPosition): void {
    const { replayOf, readers, count } = backlog;
    readers.shift();
    if (readers.length > 0) return;
    this.#backlogs.delete(backlog);
    if (replayOf !== undefined) {
      this.#reportReplay(replayOf, replayOf.filter.fromCursor ?? '', upTo.cursor, count);
    } else {
      this.#handledUpTo = Math.max(this.#handledUpTo, upTo.order);
      this.#catchUpFrom =
        this.#session.core.settings.stream.head().order > upTo.order ? upTo : undefined;
    }
    if (!this.#isUpToDate()) return;
    for (const subscription of this.#losslessSubscriptions().filter(
      ({ catchingUp }) => catchingUp,
    )) {
      subscription.catchingUp = false;
      // Prevent duplicates, since the producer may still offer events that the backlog delivered.
      subscription.liveAfter = Math.max(subscription.liveAfter, this.#handledUpTo);
    }
  }

  #reportReplay({ id }: ActiveSubscription, from: string, to: string, count: number): void {
    this.#session.send({
      type: 'event.replayed',
      payload: { subscription_id: id, from_cursor: from, to_cursor: to, events_replayed: count },
    });
  }

  /**
   * Ends the subscriptions whose events cannot be read, so that the consumer knows about the gap
   * and can subscribe again (S-O18).
   */
  #fail(backlog: Backlog, error: unknown): void {
    const { core, id: sessionId, subscriptions } = this.#session;
    this.#discard(backlog);
    if (backlog.replayOf === undefined) this.#catchUpFrom = undefined;
    if (!isEvicted(error)) core.settings.onIncident({ type: 'stream-failed', sessionId, error });

    const affected =
      backlog.replayOf === undefined ? this.#losslessSubscriptions() : [backlog.replayOf];
    for (const subscription of affected) {
      // An in-process consumer can react to an earlier `expire` by cancelling this subscription.
      if (!subscriptions.has(subscription.id)) continue;
      if (isEvicted(error)) {
        core.settings.onIncident({
          type: 'events-lost',
          sessionId,
          subscriptionId: subscription.id,
        });
      }
      this.#session.expire(subscription, isEvicted(error) ? 'events_lost' : 'stream_failed');
    }
  }

  #discard(backlog: Backlog): void {
    this.#backlogs.delete(backlog);
    for (const reader of backlog.readers) reader.close();
  }

  #isUpToDate(): boolean {
    return this.#backlogs.size === 0 && this.#catchUpFrom === undefined;
  }

  #deliver(
    entry: StreamEntry,
    subscriptions: readonly ActiveSubscription[],
    mode = strongestMode(subscriptions),
  ): void {
    // Track it first, because an in-process transport can acknowledge before `sendEvent` returns.
    if (mode !== 'best_effort') {
      this.window.add(
        entry,
        mode,
        subscriptions.filter((subscription) => subscription.mode !== 'best_effort'),
      );
    }
    for (const subscription of subscriptions) {
      subscription.lastSequence = entry.sequence;
      if (entry.stored) subscription.toldUpTo = Math.max(subscription.toldUpTo, entry.order);
    }
    this.#session.sendEvent(entry, mode);
  }

  #drop({ message }: StreamEntry): void {
    const { core, id: sessionId } = this.#session;
    core.counts.dropped += 1;
    this.#dropped = { lastId: message.id, count: (this.#dropped?.count ?? 0) + 1 };
    core.settings.onIncident({ type: 'dropped', sessionId, message });
  }

  /** Sends one notice for all events that were dropped while the transport was full (S-O41). */
  #reportDropped(): void {
    if (this.#dropped === undefined || this.#session.ended) return;
    const { lastId, count } = this.#dropped;
    this.#dropped = undefined;
    const error = wireError(
      'subscription_error',
      'best_effort events were dropped, because the consumer read too slowly',
      { reason: 'dropped', count },
    );
    this.#session.send({
      type: 'event.dead_lettered',
      payload: { original_event_id: lastId, attempts: 0, error: { ...error } },
    });
  }

  #hasRoom(): boolean {
    return this.#session.link.canSend && this.window.hasRoom;
  }

  #losslessSubscriptions(): ActiveSubscription[] {
    return [...this.#session.subscriptions.values()].filter(isLossless);
  }
}

/** Returns whether a subscription gets missed events later instead of losing them. */
function isLossless({ mode, catchingUp }: ActiveSubscription): boolean {
  return mode !== 'best_effort' || catchingUp;
}
