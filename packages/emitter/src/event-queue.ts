import { severityOf, type WireEvent } from '@aepkit/envelope';
import { severityRank } from '@aepkit/envelope/internal';
import { Fifo } from '@aepkit/utils';

import type { EmitterSettings } from './options.js';

/** An Event's memory overhead on top of its JSON. */
export const ENTRY_OVERHEAD_BYTES = 512;

const NOTICE: number = severityRank('notice');

/** A full queue may drop `debug` and `info` Events, but never essential ones (AEP-0003 §8.4). */
const PRIORITY = { debug: 0, info: 1, essential: 2 } as const;
type Priority = (typeof PRIORITY)[keyof typeof PRIORITY];

/** `control.*` Events get top priority, because a command's sender is waiting for its ack. */
export function priorityOf({ event }: WireEvent): Priority {
  const rank = severityRank(severityOf(event));
  if (rank >= NOTICE || event.type.startsWith('control.')) return PRIORITY.essential;
  return event.severity === 'debug' ? PRIORITY.debug : PRIORITY.info;
}

/** Returns whether a full queue or spool may drop an Event. */
export function isDroppable(wire: WireEvent): boolean {
  return priorityOf(wire) !== PRIORITY.essential;
}

interface QueueEntry {
  readonly wire: WireEvent;
  readonly bytes: number;
  /** One-based arrival order. */
  readonly order: number;
}

/** The queued Events with one priority. */
class PriorityLevel {
  readonly entries = new Fifo<QueueEntry>();
  bytes = 0;
}

type QueueLimits = Pick<EmitterSettings, 'maxQueuedEvents' | 'maxQueuedBytes'>;

/**
 * A queue bounded by count and size, including Events in flight. When full, it drops the oldest
 * `debug` Events and then the oldest `info` Events, but never one that outranks the new Event. Each
 * priority has its own list, so dropping takes constant time.
 */
export class EventQueue {
  /** Number and size of all Events, including those in flight. */
  count = 0;
  bytes = 0;
  /** `order` of the newest Event that was ever added. */
  newest = 0;
  inFlight: readonly QueueEntry[] = [];
  readonly #limits: QueueLimits;
  readonly #levels = [new PriorityLevel(), new PriorityLevel(), new PriorityLevel()] as const;

  constructor(limits: QueueLimits) {
    this.#limits = limits;
  }

  /** `order` of the oldest queued Event. Undefined if the queue is empty. */
  get oldest(): number | undefined {
    return (this.inFlight[0] ?? this.#oldestLevel().entries.first)?.order;
  }

  /**
   * Adds an Event, and returns any that were dropped to make room. If it can't fit, returns
   * `undefined` and changes nothing.
   */
  offer(wire: WireEvent, size: number): readonly QueueEntry[] | undefined {
    const priority = priorityOf(wire);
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
   * Marks the next batch as in flight, which protects it from being dropped. The previous batch
   * must have settled.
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

  /** Whether the queue can grow by these amounts, which may be negative. */
  #hasRoom(count: number, bytes: number): boolean {
    return (
      this.count + count <= this.#limits.maxQueuedEvents &&
      this.bytes + bytes <= this.#limits.maxQueuedBytes
    );
  }

  /** Drops Events until a new one fits, or drops none if that's impossible. */
  #makeRoom(bytes: number, priority: Priority): QueueEntry[] | undefined {
    const [debug, info] = this.#levels;
    const levels = priority === PRIORITY.debug ? [debug] : [debug, info];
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

  #oldestLevel(): PriorityLevel {
    return this.#levels.reduce((a, b) =>
      (b.entries.first?.order ?? Infinity) < (a.entries.first?.order ?? Infinity) ? b : a,
    );
  }

  #subtract({ bytes }: QueueEntry): void {
    this.count -= 1;
    this.bytes -= bytes;
  }
}
