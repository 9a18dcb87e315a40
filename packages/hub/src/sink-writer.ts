import {
  type CloseReason,
  type DeliveredPosition,
  type DeliveryBatch,
  NO_CURSOR,
  type Sink,
} from '@aepkit/binding';

import type { ConnectOptions } from './contracts.js';
import { joinBatches, sourcePositionOf } from './delivery.js';
import type { Exhausted } from './event-log.js';
import type { LiveSubscription, QueuedBatch } from './fanout.js';
import { hideErrors, hidesErrorsFrom } from './hidden-errors.js';
import type { Counters, HubState } from './hub-state.js';
import { type GapCondition, PendingGapMarkers } from './pending-gap-markers.js';
import { DeliveredPositions, MAX_DELIVERED_POSITIONS } from './positions.js';
import { cursorMark } from './user-cursor.js';

/** The connection that a writer belongs to. */
interface Owner {
  end(reason: CloseReason, error?: unknown): void;
}

/** Writes Events, gap markers and cursors to one sink, and remembers how far it has got. */
export class SinkWriter {
  // Hot fields come first, since every cache line counts with thousands of connections.
  #state: 'open' | 'full' | 'closed' = 'open';
  /** Whether Events were written since this was last reset. */
  hasWritten = false;
  /** Created for the first marker that has to wait. */
  #gaps: PendingGapMarkers | undefined;
  readonly sink: Sink;
  readonly #hidesErrors: boolean;
  readonly #counters: Counters;
  readonly #delivered: DeliveredPositions | undefined;
  readonly #owner: Owner;
  readonly #maxPositions: number;
  readonly cursorMark: string;

  constructor({ sink, principal, positions = true }: ConnectOptions, hub: HubState, owner: Owner) {
    this.sink = sink;
    this.#hidesErrors = hidesErrorsFrom(principal);
    this.#counters = hub.counters;
    this.#delivered = positions ? new DeliveredPositions(MAX_DELIVERED_POSITIONS) : undefined;
    this.#owner = owner;
    this.#maxPositions = hub.options.maxPositions;
    this.cursorMark = cursorMark(principal);
  }

  get isFull(): boolean {
    return this.#state === 'full';
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  /** Whether a subscription hears of a loss through its cursor, rather than through gap markers. */
  hasCursors({ cursor }: LiveSubscription): boolean {
    // Without its gaps, a cursor would vouch for Events that never arrived.
    return cursor !== undefined && this.sink.gap !== undefined;
  }

  write(queued: QueuedBatch): void {
    this.#write(queued.batch);
    this.#recordDelivered(queued);
  }

  /** Sends several batches in one write. */
  writeAll(batches: readonly QueuedBatch[]): void {
    this.#write(joinBatches(batches.map(({ batch }) => batch)));
    for (const queued of batches) this.#recordDelivered(queued);
  }

  /** Waits until a full sink has room again, or has closed. */
  async drain(): Promise<void> {
    try {
      await this.sink.drained();
    } catch (error) {
      this.#owner.end('internal-error', error);
    }
    if (this.#state === 'full') this.#state = 'open';
  }

  sendMarker(marker: Exhausted, subscription: LiveSubscription): void {
    if (this.isClosed || subscription.closed) return;
    this.#counters.gaps++;
    this.#callSink(() => this.sink.exhausted(marker, subscription.id));
  }

  /** Schedules a gap marker before the session's next Event. */
  addMarker(session: string, subscription: LiveSubscription, condition?: GapCondition): void {
    this.#gaps ??= new PendingGapMarkers(this.#maxPositions);
    // If there is no room for the marker, disconnect. The consumer learns of the gap when it
    // resumes.
    if (!this.#gaps.add(session, subscription, condition)) this.#owner.end('replay-evicted');
  }

  /** Reports a loss that no gap marker describes. */
  sendGap(subscription: LiveSubscription): void {
    if (this.isClosed || subscription.closed) return;
    // The consumer needs a cursor again, even if the log hasn't moved.
    if (subscription.cursor !== undefined) subscription.cursor = NO_CURSOR;
    this.#callSink(() => this.sink.gap?.(subscription.id));
  }

  sendCursor(subscription: LiveSubscription, cursor: string | undefined): void {
    if (cursor === undefined || subscription.closed || !this.hasCursors(subscription)) return;
    subscription.cursor = cursor;
    this.#callSink(() => this.sink.cursor?.(this.cursorMark + cursor, subscription.id));
  }

  /** Sends a cursor to the subscriptions that don't have it yet. */
  updateCursors(subscriptions: readonly LiveSubscription[], cursor: string | undefined): void {
    for (const subscription of subscriptions) {
      if (subscription.cursor !== cursor) this.sendCursor(subscription, cursor);
    }
  }

  delivered(): readonly DeliveredPosition[] {
    return this.isClosed ? [] : (this.#delivered?.list() ?? []);
  }

  forget(subscription: LiveSubscription): void {
    this.#delivered?.remove(subscription.id);
    this.#gaps?.remove(subscription);
  }

  /** Nothing is written afterwards. */
  close(): void {
    this.#state = 'closed';
  }

  #write(batch: DeliveryBatch): void {
    if (this.#gaps !== undefined) this.#sendDueMarkers(this.#gaps, batch);
    if (this.isClosed) return;
    this.hasWritten = true;
    try {
      const hasRoom = this.sink.write(this.#hidesErrors ? hideErrors(batch) : batch);
      if (!hasRoom && this.#state === 'open') this.#state = 'full';
    } catch (error) {
      this.#owner.end('internal-error', error);
    }
  }

  #sendDueMarkers(gaps: PendingGapMarkers, { deliveries }: DeliveryBatch): void {
    for (const { marker, subscription } of gaps.due(deliveries)) {
      this.sendMarker(marker, subscription);
    }
    if (gaps.isEmpty) this.#gaps = undefined;
  }

  #recordDelivered({ batch, sole, matched }: QueuedBatch): void {
    if (this.isClosed) return;
    this.#counters.delivered += batch.deliveries.length;
    const delivered = this.#delivered;
    if (delivered === undefined) return;
    if (sole !== undefined) {
      if (!sole.closed) delivered.record(sole.id, batch.latest);
      return;
    }
    for (const [i, { wire }] of batch.deliveries.entries()) {
      const position = sourcePositionOf(wire);
      if (position === undefined) continue;
      for (const subscription of matched[i] ?? []) {
        if (!subscription.closed) delivered.record(subscription.id, [position]);
      }
    }
  }

  #callSink(call: () => void): void {
    try {
      call();
    } catch (error) {
      this.#owner.end('internal-error', error);
    }
  }
}
