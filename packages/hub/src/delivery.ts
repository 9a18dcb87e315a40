// Consumers share these objects, so that each Event and batch is encoded only once.
import type { Delivery, DeliveryBatch, Encoder } from '@aepkit/binding';
import { byteLengthOf, joinParts } from '@aepkit/binding/internal/node';
import {
  comparePositions,
  isCommand,
  type Position,
  sessionKey,
  severityOf,
  type WireEvent,
} from '@aepkit/envelope';
import { attributesOf, detach, headOf, textOf, weightOf } from '@aepkit/envelope/internal';

import type { Admission } from './event-log.js';
import { isInLog } from './log-order.js';

/** The memory a queued Event takes on top of its JSON. */
export const DELIVERY_OVERHEAD_BYTES = 128;

export interface SourcePosition extends Position {
  readonly source: string;
}

/** One Event at one ceiling, created once per commit. */
export class SharedDelivery implements Delivery {
  wire: WireEvent;
  /** The `full` Event, while redaction is pending. Until then, `wire` is at `metadata`. */
  original: WireEvent | undefined;
  /** Resolves once the Event is redacted. Started lazily, by the first consumer that needs it. */
  redacting: Promise<void> | undefined;
  readonly admission: Admission | undefined;
  /** Unique within a commit, so that fan-out can recognize identical batches. 0 in a replay. */
  readonly number: number;
  /** How many batches contain it. Frames are only cached if there are several. */
  shares = 0;
  #bytes: number | undefined;
  #frames: Map<Encoder, Uint8Array> | undefined;

  constructor(event: WireEvent, admission: Admission | undefined, number = 0) {
    this.wire = event;
    this.admission = admission;
    this.number = number;
  }

  /** Its estimated memory use in a queue, which a whole request behind it would make untrue. */
  get bytes(): number {
    if (this.#bytes !== undefined) return this.#bytes;
    const wire = this.original ?? this.wire;
    const text = wire.received ?? textOf(wire);
    detach(wire);
    this.#bytes = Math.max(byteLengthOf(text), weightOf(wire)) + DELIVERY_OVERHEAD_BYTES;
    return this.#bytes;
  }

  /** Completes redaction. Without a copy, the Event stays at `metadata`. */
  finish(copy: WireEvent | undefined): void {
    this.wire = copy ?? this.wire;
    this.original = undefined;
  }

  /**
   * Whether a queue may leave it out and catch up from the log instead. That includes a resend of a
   * stored Event, if AEP-0003 §8.4 lets a slow consumer miss it. Commands and acks never may be.
   */
  get isSkippable(): boolean {
    if (this.admission !== 'duplicate') return isInLog(this.admission);
    const event = attributesOf(this.wire);
    const severity = severityOf(event);
    // The prefix covers acks, and `isCommand` adds vendor commands, which start with `x.`.
    return (
      (severity === 'info' || severity === 'debug') &&
      !event.type.startsWith('control.') &&
      !isCommand(event.type)
    );
  }

  frame(encoder: Encoder): Uint8Array {
    const cached = this.#frames?.get(encoder);
    if (cached !== undefined) return cached;
    const frame = encoder(this.wire);
    if (this.shares > 1) {
      this.#frames ??= new Map();
      this.#frames.set(encoder, frame);
    }
    return frame;
  }
}

/** Events that one or more connections get together. */
export class SharedBatch implements DeliveryBatch {
  readonly deliveries: readonly SharedDelivery[];
  #bytes: number | undefined;
  #isReady = false;
  #latest: readonly SourcePosition[] | undefined;
  #unskippable: SharedBatch | undefined;
  #encoded: Map<Encoder, Uint8Array> | undefined;

  constructor(deliveries: readonly SharedDelivery[]) {
    this.deliveries = deliveries;
    for (const delivery of deliveries) delivery.shares++;
  }

  /** Its estimated memory use in a queue. */
  get bytes(): number {
    this.#bytes ??= this.deliveries.reduce((sum, { bytes }) => sum + bytes, 0);
    return this.#bytes;
  }

  /** False while any of its Events is awaiting redaction. */
  get isReady(): boolean {
    this.#isReady ||= this.deliveries.every(({ original }) => original === undefined);
    return this.#isReady;
  }

  /** The highest position of every `(source, session)` in it. */
  get latest(): readonly SourcePosition[] {
    this.#latest ??= findLatestPositions(this.deliveries);
    return this.#latest;
  }

  /** The subset that has to stay in a queue, since no catch-up would bring it. */
  get unskippable(): SharedBatch {
    if (this.#unskippable === undefined) {
      const part = this.deliveries.filter(({ isSkippable }) => !isSkippable);
      this.#unskippable = part.length === this.deliveries.length ? this : new SharedBatch(part);
    }
    return this.#unskippable;
  }

  encoded(encoder: Encoder): Uint8Array {
    const cached = this.#encoded?.get(encoder);
    if (cached !== undefined) return cached;
    const bytes = this.#encode(encoder);
    this.#encoded ??= new Map();
    this.#encoded.set(encoder, bytes);
    return bytes;
  }

  #encode(encoder: Encoder): Uint8Array {
    const [first] = this.deliveries;
    if (first !== undefined && this.deliveries.length === 1) return first.frame(encoder);
    // If no other batch needs these frames, it's cheaper to join their parts and encode once.
    const toParts = encoder.parts ?? encoder.text;
    if (toParts !== undefined && this.deliveries.every(({ shares }) => shares === 1)) {
      return joinParts(this.deliveries.flatMap(({ wire }) => toParts(wire)));
    }
    return Buffer.concat(this.deliveries.map((delivery) => delivery.frame(encoder)));
  }
}

/** Combines batches into one write, reusing their encoded bytes. */
export function joinBatches(parts: readonly SharedBatch[]): DeliveryBatch {
  if (parts[0] !== undefined && parts.length === 1) return parts[0];
  return {
    deliveries: parts.flatMap((part) => part.deliveries),
    encoded: (encoder) => Buffer.concat(parts.map((part) => part.encoded(encoder))),
  };
}

/** Returns `undefined` for an unsequenced Event. */
export function sourcePositionOf(wire: WireEvent): SourcePosition | undefined {
  const { source, session, epoch, seq } = headOf(wire);
  return session === undefined || seq === undefined ? undefined : { source, session, epoch, seq };
}

function findLatestPositions(deliveries: readonly SharedDelivery[]): readonly SourcePosition[] {
  const latest = new Map<string, SourcePosition>();
  for (const { wire } of deliveries) {
    const position = sourcePositionOf(wire);
    if (position === undefined) continue;
    const key = sessionKey(position);
    const previous = latest.get(key);
    if (previous === undefined || comparePositions(position, previous) >= 0) {
      latest.set(key, position);
    }
  }
  return [...latest.values()];
}
