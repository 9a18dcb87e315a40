import { severityOf, type WireEvent } from '@aepkit/envelope';
import { severityRank } from '@aepkit/envelope/internal';
import { Fifo } from '@aepkit/utils';

import type { EmitterSettings } from './options.js';

/** Memory that an Event needs besides its JSON, in bytes. */
export const ENTRY_OVERHEAD_BYTES = 512;

const NOTICE: number = severityRank('notice');

/**
 * Priority of an Event if the queue is full: `debug` (0) and `info` (1) can be dropped, others (2)
 * cannot (AEP-0003 §8.4).
 */
type Priority = 0 | 1 | 2;

/**
 * Returns the priority of an Event. `control.*` Events are never dropped, because the sender of a
 * command waits for its ack.
 */
export function rankPriority({ event }: WireEvent): Priority {
  const rank = severityRank(severityOf(event));
  if (rank >= NOTICE || event.type.startsWith('control.')) return 2;
  return rank === 0 ? 0 : 1;
}

/** Returns whether a full queue or spool may drop an Event. */
export function isDroppable(wire: WireEvent): boolean {
  return rankPriority(wire) < 2;
}

/** A queued Event. */
interface QueueEntry {
  readonly wire: WireEvent;
  readonly bytes: number;
  /** Number of the Event, from 1, in the order of arrival. */
  readonly order: number;
}

/** The waiting Events of one priority. */
class Level {
  readonly entries = new Fifo<QueueEntry>();
  bytes = 0;
}

/** Limits of an {@link EventQueue}. */
type QueueLimits = Pick<EmitterSettings, 'maxQueuedEvents' | 'maxQueuedBytes'>;

/**
 * Queue of Events with a maximum number and size, including Events in flight. If it is full, the
 * oldest `debug` Event is dropped, then the oldest `info` Event, but never one with a higher
 * priority than the new Event. Each priority has its own list, so that dropping takes constant
 * time.
 */
export class EventQueue {
  /** Number and size of all Events, including those in flight. */
  count = 0;
  bytes = 0;
  /** `order` of the newest Event that was ever added. */
  newest = 0;
  inFlight: readonly QueueEntry[] = [];
  readonly #limits: QueueLimits;
  readonly #levels = [new Level(), new Level(), new Level()] as const;

  constructor(limits: QueueLimits) {
    this.#limits = limits;
  }

  /** `order` of the oldest queued Event. Undefined if the queue is empty. */
  get oldest(): number | undefined {
    return (this.inFlight[0] ?? this.#oldestLevel().entries.first)?.order;
  }

  /**
   * Adds an Event. Returns the Events that were dropped for it. Returns undefined and changes
   * nothing if there is not enough room.
   */
  offer(wire: WireEvent, size: number): readonly QueueEntry[] | undefined {
    const priority = rankPriority(wire);
    const bytes = size + ENTRY_OVERHEAD_BYTES;
    const dropped = this.#hasRoom(1, bytes) ? [] : this.#makeRoom(bytes, priority);
    if (dropped === undefined) return undefined;
    this.newest += 1;
    this.#levels[priority].entries.push({ wire, bytes, order: this.newest });
    this.#levels[priority].bytes += bytes;
    this.count += 1;
    this.bytes += bytes;
    return dropped;
  }

  /**
   * Returns the next batch. Its Events are then in flight, and are not dropped. Call it only if no
   * Event is in flight.
   */
  take(maxEvents: number, maxBytes: number): readonly QueueEntry[] {
    const batch: QueueEntry[] = [];
    let bytes = 0;
    while (batch.length < maxEvents) {
      const level = this.#oldestLevel();
      const entry = level.entries.first;
      if (entry === undefined) break;
      bytes += entry.bytes - ENTRY_OVERHEAD_BYTES;
      if (batch.length > 0 && bytes > maxBytes) break;
      level.entries.shift();
      level.bytes -= entry.bytes;
      batch.push(entry);
    }
    this.inFlight = batch;
    return batch;
  }

  /** Removes and returns Events in flight that were accepted or rejected. */
  settle(isSettled: (index: number) => boolean): readonly QueueEntry[] {
    const settled = this.inFlight.filter((_, index) => isSettled(index));
    this.inFlight = this.inFlight.filter((_, index) => !isSettled(index));
    for (const entry of settled) this.#subtract(entry);
    return settled;
  }

  /** Removes and returns all Events. */
  clear(): readonly QueueEntry[] {
    this.inFlight = [...this.inFlight, ...this.take(Infinity, Infinity)];
    return this.settle(() => true);
  }

  /**
   * Returns whether the queue can grow by this much. The numbers are negative if more is dropped
   * than added.
   */
  #hasRoom(count: number, bytes: number): boolean {
    return (
      this.count + count <= this.#limits.maxQueuedEvents &&
      this.bytes + bytes <= this.#limits.maxQueuedBytes
    );
  }

  /** Drops Events until a new one fits. Drops none if it would still not fit. */
  #makeRoom(bytes: number, priority: Priority): QueueEntry[] | undefined {
    const [debug, info] = this.#levels;
    const levels = priority === 0 ? [debug] : [debug, info];
    const droppableCount = levels.reduce((sum, level) => sum + level.entries.length, 0);
    const droppableBytes = levels.reduce((sum, level) => sum + level.bytes, 0);
    if (!this.#hasRoom(1 - droppableCount, bytes - droppableBytes)) return undefined;
    const dropped: QueueEntry[] = [];
    for (const level of levels) {
      while (!this.#hasRoom(1, bytes)) {
        const entry = level.entries.shift();
        if (entry === undefined) break;
        level.bytes -= entry.bytes;
        this.#subtract(entry);
        dropped.push(entry);
      }
    }
    return dropped;
  }

  #oldestLevel(): Level {
    return this.#levels.reduce((a, b) =>
      (b.entries.first?.order ?? Infinity) < (a.entries.first?.order ?? Infinity) ? b : a,
    );
  }

  #subtract({ bytes }: QueueEntry): void {
    this.count -= 1;
    this.bytes -= bytes;
  }
}
