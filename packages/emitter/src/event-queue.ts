import { severityOf, type WireEvent } from '@aepkit/envelope';
import { severityRank } from '@aepkit/envelope/internal';
import { CLAIM_TYPE } from '@aepkit/taxonomy/internal';
import { Fifo } from '@aepkit/utils';

import type { EmitterSettings } from './options.js';

/** An Event's memory overhead on top of its JSON. */
export const ENTRY_OVERHEAD_BYTES = 512;

const NOTICE: number = severityRank('notice');

/** A full queue may drop `debug` and `info` Events, but never essential ones (AEP-0003 §8.4). */
const PRIORITY = { debug: 0, info: 1, essential: 2 } as const;
type Priority = (typeof PRIORITY)[keyof typeof PRIORITY];

/** Commands depend on claims, and their senders wait for acks, so both get top priority. */
export function priorityOf({ event }: WireEvent): Priority {
  const rank = severityRank(severityOf(event));
  const isForCommands = event.type === CLAIM_TYPE || event.type.startsWith('control.');
  if (rank >= NOTICE || isForCommands) return PRIORITY.essential;
  return event.severity === 'debug' ? PRIORITY.debug : PRIORITY.info;
}

/** Returns whether a full queue or spool may drop an Event. */
export function isDroppable(wire: WireEvent): boolean {
  return priorityOf(wire) !== PRIORITY.essential;
}

export interface QueueEntry {
  readonly wire: WireEvent;
  readonly bytes: number;
  /** One-based arrival order. */
  readonly order: number;
  readonly isClaim?: true;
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
  /** The claims' share of `count` and `bytes`. */
  readonly #claims = { count: 0, bytes: 0 };
  readonly #limits: QueueLimits;
  readonly #levels = [new PriorityLevel(), new PriorityLevel(), new PriorityLevel()] as const;

  constructor(limits: QueueLimits) {
    this.#limits = limits;
  }

  /** `order` of the oldest queued Event. Undefined if the queue is empty. */
  get oldest(): number | undefined {
    return (this.inFlight[0] ?? this.#oldestLevel().entries.first)?.order;
  }

  /** Whether over half of either limit is used up. */
  get isOverHalfFull(): boolean {
    return !this.#hasRoom(this.count - this.#claims.count, this.bytes - this.#claims.bytes);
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
    this.#push({ wire, bytes, order: this.newest + 1 }, priority);
    return dropped;
  }

  /**
   * Adds a claim outside the limits. The queue is often full after an outage, and a claim must
   * neither be dropped nor push out the program's own Events.
   */
  addClaim(wire: WireEvent, size: number): void {
    const bytes = size + ENTRY_OVERHEAD_BYTES;
    this.#push({ wire, bytes, order: this.newest + 1, isClaim: true }, PRIORITY.essential);
    this.#claims.count += 1;
    this.#claims.bytes += bytes;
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

  /** Returns the Events in flight, followed by up to `maxEvents` of the next ones. */
  peek(maxEvents: number): readonly QueueEntry[] {
    const { inFlight } = this;
    const next = this.take(maxEvents, Infinity);
    this.putBack();
    this.inFlight = inFlight;
    return [...inFlight, ...next];
  }

  /** Removes and returns Events in flight that were accepted or rejected. */
  settle(isSettled: (index: number) => boolean): readonly QueueEntry[] {
    const settled = this.inFlight.filter((_, index) => isSettled(index));
    this.inFlight = this.inFlight.filter((_, index) => !isSettled(index));
    for (const entry of settled) this.#subtract(entry);
    return settled;
  }

  /** Returns the Events in flight to the queue, so that the next batch can be a different one. */
  putBack(): void {
    for (const entry of this.inFlight.toReversed()) {
      const level = this.#levels[priorityOf(entry.wire)];
      level.entries.unshift(entry);
      level.bytes += entry.bytes;
    }
    this.inFlight = [];
  }

  /** Removes and returns all Events. */
  clear(): readonly QueueEntry[] {
    this.inFlight = [...this.inFlight, ...this.take(Infinity, Infinity)];
    return this.settle(() => true);
  }

  #push(entry: QueueEntry, priority: Priority): void {
    this.newest = entry.order;
    this.#levels[priority].entries.push(entry);
    this.#levels[priority].bytes += entry.bytes;
    this.count += 1;
    this.bytes += entry.bytes;
  }

  /** Whether the queue can grow by these amounts, which may be negative. */
  #hasRoom(count: number, bytes: number): boolean {
    return (
      this.count - this.#claims.count + count <= this.#limits.maxQueuedEvents &&
      this.bytes - this.#claims.bytes + bytes <= this.#limits.maxQueuedBytes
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

  #subtract({ bytes, isClaim }: QueueEntry): void {
    this.count -= 1;
    this.bytes -= bytes;
    if (isClaim !== true) return;
    this.#claims.count -= 1;
    this.#claims.bytes -= bytes;
  }
}
