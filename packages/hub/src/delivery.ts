// Events and batches that consumers share, so that each is encoded only once. A ceiling is the
// highest capture level that a consumer receives.
import {
  comparePositions,
  isCommand,
  type Position,
  sessionKey,
  severityOf,
  type WireEvent,
} from '@aepkit/envelope';
import { headOf } from '@aepkit/envelope/internal';
import { jsonWeight } from '@aepkit/utils';

import type { Delivery, DeliveryBatch, Encoder } from './contracts.js';
import type { Admission } from './event-log.js';

/** Memory that an Event in a queue needs besides its text, in bytes. */
export const DELIVERY_OVERHEAD_BYTES = 128;

/** Position of an Event, with its emitter. */
export interface SourcePosition extends Position {
  readonly source: string;
}

/**
 * One Event at one ceiling. Created once per commit, and shared by every connection that gets it in
 * this form.
 */
export class SharedDelivery implements Delivery {
  wire: WireEvent;
  /** The `full` Event, until its redacted copy has replaced `wire`, which is at `metadata`. */
  original: WireEvent | undefined;
  /** Resolves when the redaction has ended. Undefined until a consumer is about to need it. */
  redacting: Promise<void> | undefined;
  /**
   * Whether the log can deliver the Event again. If so, a queue may drop it, and catch up from the
   * log later.
   */
  readonly isInLog: boolean;
  /**
   * Unique among the deliveries of a committed batch, so that fan-out can recognise equal batches.
   * 0 in a replay.
   */
  readonly number: number;
  /**
   * Number of batches that contain it. `frame` caches the encoded bytes only if there is more than
   * one batch.
   */
  shares = 0;
  #bytes: number | undefined;
  #frames: Map<Encoder, Uint8Array> | undefined;

  constructor(event: WireEvent, admission: Admission | undefined, number = 0) {
    this.wire = event;
    this.isInLog = admission === 'admitted';
    this.number = number;
  }

  /** Memory that it needs in a queue, in bytes. */
  get bytes(): number {
    const { json } = this.original ?? this.wire;
    this.#bytes ??= Math.max(Buffer.byteLength(json), jsonWeight(json)) + DELIVERY_OVERHEAD_BYTES;
    return this.#bytes;
  }

  /** Ends the redaction. Without a copy, the Event stays at `metadata`. */
  finish(copy: WireEvent | undefined): void {
    this.wire = copy ?? this.wire;
    this.original = undefined;
  }

  /**
   * Whether a slow consumer may lose it for good, without a catch-up (AEP-0003 §8.4). Commands and
   * acks must arrive.
   */
  get isDroppable(): boolean {
    const { event } = this.wire;
    const severity = severityOf(event);
    // `control.` covers acks. `isCommand` adds the commands of vendors, which begin with `x.`.
    return (
      (severity === 'info' || severity === 'debug') &&
      !event.type.startsWith('control.') &&
      !isCommand(event.type)
    );
  }

  /** Returns the Event as the bytes that a binding sends. */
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
  #essential: SharedBatch | undefined;
  #notInLog: SharedBatch | undefined;
  #encoded: Map<Encoder, Uint8Array> | undefined;

  constructor(deliveries: readonly SharedDelivery[]) {
    this.deliveries = deliveries;
    for (const delivery of deliveries) delivery.shares++;
  }

  /** Memory that it needs in a queue, in bytes. */
  get bytes(): number {
    this.#bytes ??= this.deliveries.reduce((sum, { bytes }) => sum + bytes, 0);
    return this.#bytes;
  }

  /** Whether it can be written: none of its Events waits for redaction. */
  get isReady(): boolean {
    this.#isReady ||= this.deliveries.every(({ original }) => original === undefined);
    return this.#isReady;
  }

  /** The highest position of every `(source, session)` in it. */
  get latest(): readonly SourcePosition[] {
    this.#latest ??= findLatestPositions(this.deliveries);
    return this.#latest;
  }

  /** The Events that a slow consumer must not lose. The batch itself if that is all of them. */
  get essential(): SharedBatch {
    this.#essential ??= this.#part((delivery) => !delivery.isDroppable);
    return this.#essential;
  }

  /** The Events that the log cannot deliver again. The batch itself if that is all of them. */
  get notInLog(): SharedBatch {
    this.#notInLog ??= this.#part((delivery) => !delivery.isInLog);
    return this.#notInLog;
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
    // If no other batch needs these frames, it is cheaper to join them as strings and encode once.
    const { text } = encoder;
    if (text !== undefined && this.deliveries.every(({ shares }) => shares === 1)) {
      return Buffer.from(this.deliveries.map(({ wire }) => text(wire)).join(''));
    }
    return Buffer.concat(this.deliveries.map((each) => each.frame(encoder)));
  }

  #part(keep: (delivery: SharedDelivery) => boolean): SharedBatch {
    const part = this.deliveries.filter(keep);
    return part.length === this.deliveries.length ? this : new SharedBatch(part);
  }
}

/**
 * Returns several batches as one write. Joins bytes that are encoded already, so sending a queue
 * encodes nothing again.
 */
export function joinBatches(parts: readonly SharedBatch[]): DeliveryBatch {
  if (parts[0] !== undefined && parts.length === 1) return parts[0];
  return {
    deliveries: parts.flatMap((part) => part.deliveries),
    encoded: (encoder) => Buffer.concat(parts.map((part) => part.encoded(encoder))),
  };
}

/**
 * Returns the position of an Event and its source, or `undefined` if it has no place in the order
 * of a session.
 */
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
    const known = latest.get(key);
    if (known === undefined || comparePositions(position, known) >= 0) latest.set(key, position);
  }
  return [...latest.values()];
}
