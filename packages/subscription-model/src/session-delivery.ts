import { DeliveryWindow } from './delivery-window.js';
import { isEvicted } from './errors.js';
import type { StreamEntry, StreamPosition, StreamReader } from './event-stream.js';
import { strongestMode } from './message.js';
import type { ActiveSubscription, Session } from './producer-state.js';

interface Replay {
  readonly subscription: ActiveSubscription;
  readonly readers: StreamReader[];
  count: number;
}

/**
 * Delivers events to one session in stream order. It has no queue: if the connection or the window is full, or a replay is running, it only
 * stores the position and reads from the stream later. So memory does not depend on how slow a consumer is.
 *
 * `best_effort` events are delivered immediately or dropped, unless the subscription is still catching up (S-O16).
 */
export class SessionDelivery {
  readonly #session: Session;
  readonly window: DeliveryWindow;
  readonly #replays: Replay[] = [];
  /** Position after which events must still be read. `undefined` if the session is up to date. */
  #catchUpFrom: StreamPosition | undefined;
  /** Order of the last event that was delivered or skipped for all subscriptions. */
  #done = -1;
  #reader: StreamReader | undefined;
  /** The replay that is being read. `undefined` while missed events are read, which a new replay does not interrupt. */
  #reading: Replay | undefined;
  /** Events that were read, but not delivered yet. The next one is the last. */
  #rest: StreamEntry[] = [];
  #busy = false;
  #closed = false;

  constructor(session: Session) {
    this.#session = session;
    this.window = new DeliveryWindow(session, () => this.pump());
  }

  /** Handles a new matching event; `before` is the position before it. Sends one copy, in the strongest mode (S-O25). */
  offer(entry: StreamEntry, before: StreamPosition, subscriptions: readonly ActiveSubscription[]): void {
    const following = subscriptions.filter(readsInOrder);
    if (following.length === 0 || !entry.stored) {
      if (this.#session.link.canSend) this.#deliver(entry, subscriptions, 'best_effort');
      else this.#drop(entry);
      return;
    }
    if (entry.order <= this.#done) return;
    if (this.#catchUpFrom === undefined && this.#replays.length === 0 && this.#hasRoom()) {
      this.#done = entry.order;
      this.#deliver(entry, following);
    } else {
      this.#catchUpFrom ??= before;
    }
  }

  /** Replays events for a new subscription, before everything else that the session must still receive. */
  replay(subscription: ActiveSubscription, readers: readonly StreamReader[]): void {
    this.#replays.push({ subscription, readers: [...readers], count: 0 });
    this.pump();
  }

  drained(): void {
    this.window.drained();
    this.pump();
  }

  remove(subscription: ActiveSubscription): void {
    this.window.remove(subscription);
    const at = this.#replays.findIndex((replay) => replay.subscription === subscription);
    if (at === 0 && this.#reading === this.#replays[0]) this.#stopReading();
    if (at >= 0) for (const replay of this.#replays.splice(at, 1)) for (const reader of replay.readers) reader.close();
    if (this.#replays.length === 0 && this.#followers().length === 0) {
      this.#stopReading();
      this.#catchUpFrom = undefined;
    }
    this.pump();
  }

  /** Stops delivering. Removing the subscriptions then releases their readers and timers. */
  close(): void {
    this.#closed = true;
  }

  /** Delivers as much as possible. If a reader is asynchronous, it continues after the read. */
  pump(): void {
    if (this.#busy) return;
    this.#busy = true;
    try {
      while (!this.#closed && this.#hasRoom() && this.#open()) {
        const entry = this.#rest.pop();
        if (entry !== undefined) {
          this.#take(entry);
          continue;
        }
        const reader = this.#reader;
        const read = reader?.next();
        if (read instanceof Promise) {
          this.#wait(read, reader);
          return;
        }
        this.#accept(read);
      }
    } catch (error) {
      this.#fail(error);
    }
    this.#busy = false;
  }

  #wait(read: Promise<readonly StreamEntry[] | undefined>, reader: StreamReader | undefined): void {
    // Stay busy during the read, so that nothing is read twice.
    const goOn = (then: () => void): void => {
      this.#busy = false;
      // Ignore the result if reading was stopped in the meantime.
      if (!this.#closed && this.#reader === reader) then();
      this.pump();
    };
    read.then(
      (entries) => goOn(() => this.#accept(entries)),
      (error: unknown) => goOn(() => this.#fail(error)),
    );
  }

  /** Chooses the next reader if there is none. Returns false if nothing is left to read. */
  #open(): boolean {
    if (this.#reader !== undefined) return true;
    const [replay] = this.#replays;
    this.#reading = replay;
    if (replay !== undefined) this.#reader = replay.readers[0];
    else if (this.#catchUpFrom !== undefined) this.#reader = this.#session.core.settings.stream.read(this.#catchUpFrom);
    return this.#reader !== undefined;
  }

  /** Delivers an event that was read from the stream, if a subscription needs it. */
  #take(entry: StreamEntry): void {
    const { message } = entry;
    const replay = this.#reading;
    if (replay !== undefined) {
      if (!replay.subscription.filter.matches(message) || !this.#session.isVisible(message)) return;
      replay.count += 1;
      this.#deliver(entry, [replay.subscription]);
      return;
    }
    if (entry.order <= this.#done) return;
    this.#done = entry.order;
    const following = this.#followers().filter(({ from, filter }) => entry.order > from && filter.matches(message));
    if (following.length > 0 && this.#session.isVisible(message)) this.#deliver(entry, following);
  }

  #accept(entries: readonly StreamEntry[] | undefined): void {
    this.#rest = entries?.toReversed() ?? [];
    if (entries === undefined && this.#reader !== undefined) this.#finish(this.#reader);
  }

  /** Called at the end of a reader. */
  #finish({ upTo }: StreamReader): void {
    this.#reader = undefined;
    const replay = this.#reading;
    if (replay !== undefined) {
      replay.readers.shift();
      if (replay.readers.length > 0) return;
      this.#replays.shift();
      const { id, filter } = replay.subscription;
      const payload = { subscription_id: id, from_cursor: filter.fromCursor ?? '', to_cursor: upTo.cursor, events_replayed: replay.count };
      this.#session.send({ type: 'event.replayed', payload });
    } else {
      this.#done = Math.max(this.#done, upTo.order);
      this.#catchUpFrom = this.#session.core.settings.stream.head().order > upTo.order ? upTo : undefined;
    }
    if (this.#replays.length > 0 || this.#catchUpFrom !== undefined) return;
    for (const subscription of this.#session.subscriptions.values()) {
      if (!subscription.catchingUp) continue;
      subscription.catchingUp = false;
      // New events up to here may still arrive through `offer`.
      subscription.from = Math.max(subscription.from, this.#done);
    }
  }

  /** Ends the subscriptions whose events cannot be read, so that the consumer knows about the gap and can subscribe again (S-O18). */
  #fail(error: unknown): void {
    const { core, id: sessionId } = this.#session;
    const replay = this.#reading;
    this.#stopReading();
    if (replay === undefined) this.#catchUpFrom = undefined;
    if (!isEvicted(error)) core.settings.onIncident({ type: 'stream-failed', sessionId, error });
    for (const subscription of replay === undefined ? this.#followers() : [replay.subscription]) {
      // A transport in the same process may have ended it after the previous message.
      if (!subscription.live) continue;
      if (isEvicted(error)) core.settings.onIncident({ type: 'events-lost', sessionId, subscriptionId: subscription.id });
      this.#session.expire(subscription, isEvicted(error) ? 'events_lost' : 'stream_failed');
    }
  }

  #stopReading(): void {
    this.#reader?.close();
    this.#reader = undefined;
    this.#reading = undefined;
    this.#rest = [];
  }

  #deliver(entry: StreamEntry, subscriptions: readonly ActiveSubscription[], mode = strongestMode(subscriptions)): void {
    // Store it first: a transport in the same process can acknowledge before `sendEvent` returns.
    if (mode !== 'best_effort') this.window.add(entry, mode, subscriptions.filter((subscription) => subscription.mode !== 'best_effort'));
    for (const subscription of subscriptions) subscription.lastSequence = entry.sequence;
    this.#session.sendEvent(entry, mode);
  }

  #drop({ message }: StreamEntry): void {
    const { core, id: sessionId } = this.#session;
    core.counts.dropped += 1;
    core.settings.onIncident({ type: 'dropped', sessionId, message });
  }

  #hasRoom(): boolean {
    return this.#session.link.canSend && this.window.hasRoom;
  }

  #followers(): ActiveSubscription[] {
    return [...this.#session.subscriptions.values()].filter(readsInOrder);
  }
}

/** Returns whether a subscription gets missed events later instead of losing them. */
function readsInOrder({ mode, catchingUp }: ActiveSubscription): boolean {
  return mode !== 'best_effort' || catchingUp;
}
