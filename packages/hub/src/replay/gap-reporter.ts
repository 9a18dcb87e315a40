import type { CloseReason } from '@aepkit/binding';

import type { Exhausted } from '../event-log.js';
import type { LiveSubscription, QueuedBatch } from '../fanout.js';
import type { SinkWriter } from '../sink-writer.js';
import type { Step } from './contracts.js';
import type { SkippedEvents } from './skipped-events.js';

interface Host {
  readonly writer: SinkWriter;
  end(reason: CloseReason): void;
}

/**
 * Tells the subscriptions of one replay what they've missed. Those with cursors get an empty one
 * (spec/aepkit-cursor.md §3), and the others a gap marker for each session (AEP-0003 §5).
 */
export class GapReporter {
  readonly #host: Host;
  readonly #subscriptions: readonly LiveSubscription[];
  readonly #skipped: SkippedEvents | undefined;
  /** Gaps that have no Event between them are reported as one. */
  #isAfterGap = false;
  /** One report of an eviction covers the rest of the replay. */
  #hasReportedEviction = false;

  /** @param skipped what's due, unless the log marks its gaps by itself */
  constructor(
    host: Host,
    subscriptions: readonly LiveSubscription[],
    skipped: SkippedEvents | undefined,
  ) {
    this.#host = host;
    this.#subscriptions = subscriptions;
    this.#skipped = skipped;
  }

  report(step: Exclude<Step, { type: 'event' }>): void {
    const { writer } = this.#host;
    if (step.type === 'evicted') this.#skipped?.recordEviction();
    for (const subscription of this.#subscriptions) {
      if (step.type === 'exhausted') {
        writer.sendMarker(
          { session: step.session, epoch: step.epoch, seq: step.seq },
          subscription,
        );
      } else if (step.type === 'session-end') {
        const condition = step.after === undefined ? undefined : { after: step.after };
        if (subscription.live) writer.addMarker(step.session, subscription, condition);
      } else if (this.#isNews(step.type) && subscription.cursor !== undefined) {
        writer.sendGap(subscription);
      }
    }
    this.#isAfterGap = step.type === 'evicted' || step.type === 'loss';
    this.#hasReportedEviction ||= step.type === 'evicted';
  }

  /** Sends the markers that have to precede these Events. */
  reportBefore({ batch, matched }: QueuedBatch): void {
    this.#isAfterGap = false;
    if (this.#skipped === undefined) return;
    for (const [i, { wire }] of batch.deliveries.entries()) {
      const marker = this.#skipped.deliver(wire);
      if (marker !== undefined) this.#sendMarker(marker, matched[i] ?? this.#subscriptions);
    }
  }

  /** Reports the losses that no later Event has shown. */
  finish(): void {
    const { writer } = this.#host;
    for (const marker of this.#skipped?.finish() ?? []) {
      const concerned = this.#subscriptions.filter(
        ({ filter }) => filter.sessions?.has(marker.session) !== false,
      );
      this.#sendMarker(marker, concerned);
    }
    if (this.#skipped?.hasUnmarkedLoss !== true) return;
    for (const subscription of this.#subscriptions) {
      if (writer.hasCursors(subscription)) continue;
      // Only the end of the connection can tell a sink that has no way to report it.
      if (writer.sink.gap === undefined) this.#host.end('replay-evicted');
      else writer.sendGap(subscription);
    }
  }

  #isNews(type: 'evicted' | 'loss'): boolean {
    return !this.#isAfterGap && (type === 'loss' || !this.#hasReportedEviction);
  }

  #sendMarker(marker: Exhausted, subscriptions: readonly LiveSubscription[]): void {
    const { writer } = this.#host;
    for (const subscription of subscriptions) {
      if (!writer.hasCursors(subscription)) writer.sendMarker(marker, subscription);
    }
  }
}
