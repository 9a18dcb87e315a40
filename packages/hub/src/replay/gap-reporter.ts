import { type SourcePosition, sourcePositionOf } from '../delivery.js';
import type { Exhausted } from '../event-log.js';
import { coversSession, type LiveSubscription, type QueuedBatch } from '../fanout.js';
import type { Backlog } from './backlog.js';
import type { Notice, ReplayHost } from './contracts.js';

/**
 * Tells the subscriptions of one replay what they've missed. Those with cursors get an empty one
 * (spec/aepkit-cursor.md §3), and the others a gap marker for each session (AEP-0003 §5).
 */
export class GapReporter {
  readonly #host: ReplayHost;
  readonly #subscriptions: readonly LiveSubscription[];
  readonly #backlog: Backlog | undefined;
  /** Gaps that have no Event between them are reported as one. */
  #isAfterGap = false;
  /** The last position that was sent. */
  #latest: SourcePosition | undefined;

  /** @param backlog what's due, unless the log marks its gaps by itself */
  constructor(
    host: ReplayHost,
    subscriptions: readonly LiveSubscription[],
    backlog: Backlog | undefined,
  ) {
    this.#host = host;
    this.#subscriptions = subscriptions;
    this.#backlog = backlog;
  }

  report(notice: Notice): void {
    if (notice.type === 'exhausted') {
      this.#mark({ session: notice.session, epoch: notice.epoch, seq: notice.seq });
    } else if (notice.type === 'session-end') {
      this.#reportEnd(notice);
    } else if (notice.type === 'loss') {
      this.#sendGap();
    } else {
      this.#backlog?.recordEviction(this.#latest);
      this.#sendGap();
    }
  }

  /** Nothing else would tell a consumer without cursors. */
  reportHole(): void {
    this.#isAfterGap = true;
    for (const subscription of this.#subscriptions) this.#host.writer.sendGap(subscription);
  }

  /** Sends the markers that have to precede these Events. */
  reportBefore({ batch }: QueuedBatch): void {
    this.#isAfterGap = false;
    const last = batch.deliveries.findLast(({ wire }) => sourcePositionOf(wire) !== undefined);
    if (last !== undefined) this.#latest = sourcePositionOf(last.wire);
    if (this.#backlog === undefined) return;
    for (const { wire } of batch.deliveries) {
      const marker = this.#backlog.recordSent(wire);
      if (marker !== undefined) this.#markWithoutCursors(marker);
    }
  }

  /** Reports the losses that no later Event has shown. */
  finish(): void {
    const { writer } = this.#host;
    for (const marker of this.#backlog?.finish() ?? []) this.#markWithoutCursors(marker);
    if (this.#backlog?.hasUnmarkedLoss !== true) return;
    for (const subscription of this.#subscriptions) {
      if (writer.hasCursors(subscription)) continue;
      // Only the end of the connection can tell a sink that has no way to report it.
      if (writer.sink.gap === undefined) this.#host.end('replay-evicted');
      else writer.sendGap(subscription);
    }
  }

  #reportEnd({ session, after }: Extract<Notice, { type: 'session-end' }>): void {
    // A session that breaks off may never have the next Event that its marker would wait for.
    if (after === undefined && this.#latest?.session === session) {
      this.#mark({ session, epoch: this.#latest.epoch, seq: this.#latest.seq + 1 });
    }
    const condition = after === undefined ? undefined : { after };
    for (const subscription of this.#subscriptions) {
      if (subscription.live) this.#host.writer.addMarker(session, subscription, condition);
    }
  }

  #mark(marker: Exhausted): void {
    for (const each of this.#subscriptions) this.#host.writer.sendMarker(marker, each);
  }

  #sendGap(): void {
    if (this.#isAfterGap) return;
    this.#isAfterGap = true;
    for (const subscription of this.#subscriptions) {
      if (subscription.cursor !== undefined) this.#host.writer.sendGap(subscription);
    }
  }

  /** Nobody knows which filters the lost Events would have matched. */
  #markWithoutCursors(marker: Exhausted): void {
    const { writer } = this.#host;
    for (const each of this.#subscriptions) {
      if (!writer.hasCursors(each) && coversSession(each, marker.session)) {
        writer.sendMarker(marker, each);
      }
    }
  }
}
