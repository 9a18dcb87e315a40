// An Event that we've checked, and whose object nobody has had a chance to change. Writers take it
// without another check, and if it came as bytes, they copy those. Reading `event` breaks the seal.
import { jsonWeight } from '@aepkit/utils';

import type { AepEvent, WireEvent } from './event.js';
import { parseStored } from './parse-event.js';

/** An Event's JSON as UTF-8, usually within the buffer that it arrived in. */
export interface EncodedText {
  /** In bytes. */
  readonly length: number;
  /** The `jsonWeight` of the text. */
  readonly weight: number;
  toString(): string;
  /** Returns the number of bytes that it has written. */
  copyTo(target: Uint8Array, offset: number): number;
  /** Stops keeping a larger buffer in memory. */
  detach(): void;
}

/** An Event's context attributes. A missing one may be `undefined`, and any `data` may be empty. */
export interface Attributes extends AepEvent {
  readonly data?: Record<string, never>;
}

export class SealedEvent implements WireEvent {
  // These are own properties, so that spreading, cloning and serializing an item all work. Without
  // setters, code outside strict mode would lose its change in silence.
  static readonly #eventProperty = {
    enumerable: true,
    get(this: SealedEvent): AepEvent {
      return this.#open();
    },
    set(this: SealedEvent, event: AepEvent): void {
      this.#open();
      this.#event = event;
    },
  };

  static readonly #jsonProperty = {
    enumerable: true,
    get(this: SealedEvent): string {
      return this.#decode();
    },
    set(this: SealedEvent, json: string): void {
      this.#open();
      this.#text = json;
    },
  };

  static {
    // Vitest and Node 24 go by this when they compare an item strictly with `{ event, json }`.
    Object.defineProperty(this.prototype, 'constructor', { value: Object });
    // Without this, `console.log` would only show `[Getter/Setter]`.
    Object.defineProperty(this.prototype, Symbol.for('nodejs.util.inspect.custom'), {
      value(this: SealedEvent): object {
        return Object.assign({}, this);
      },
    });
  }

  declare readonly event: AepEvent;
  declare readonly json: string;
  #event: AepEvent;
  #text: string | EncodedText;
  #hasData: boolean;
  #isOpen = false;

  /** @param hasData false if only the attributes of `event` count, and `text` has the rest */
  constructor(event: AepEvent, text: string | EncodedText, hasData: boolean) {
    this.#event = event;
    this.#text = text;
    this.#hasData = hasData;
    Object.defineProperty(this, 'event', SealedEvent.#eventProperty);
    Object.defineProperty(this, 'json', SealedEvent.#jsonProperty);
  }

  static isIntact(wire: unknown): wire is SealedEvent {
    const isOurs = typeof wire === 'object' && wire !== null && #isOpen in wire;
    // Members that a caller has added are a change too.
    return isOurs && !wire.#isOpen && !('received' in wire || 'data' in wire);
  }

  static attributesOf(wire: WireEvent): Attributes {
    return (#event in wire ? wire.#event : wire.event) as Attributes;
  }

  static textOf(wire: WireEvent): string | EncodedText {
    return #text in wire ? wire.#text : wire.json;
  }

  #open(): AepEvent {
    if (!this.#hasData) this.#event = parseStored(this.#decode());
    this.#hasData = true;
    this.#isOpen = true;
    return this.#event;
  }

  /** Lets go of the bytes, since whoever reads the text may keep the Event for long. */
  #decode(): string {
    if (typeof this.#text === 'object') this.#text = this.#text.toString();
    return this.#text;
  }
}

/**
 * Vouches for an Event that we've just parsed, built or checked. A command with its `received` text
 * is rare enough to be checked again.
 */
export function seal(wire: WireEvent): WireEvent {
  if (SealedEvent.isIntact(wire) || wire.received !== undefined) return wire;
  return new SealedEvent(wire.event, wire.json, true);
}

/** Returns a sealed Event whose `event` shares nothing with the original's. */
export function sealedCopy(wire: WireEvent): WireEvent {
  return new SealedEvent(attributesOf(wire), textOf(wire), false);
}

/** Returns an Event's attributes without breaking its seal. Never pass them to a user's code. */
export function attributesOf(wire: WireEvent): Attributes {
  return SealedEvent.attributesOf(wire);
}

/** Returns an Event's `json`, or its bytes if nobody has needed them as a string yet. */
export function textOf(wire: WireEvent): string | EncodedText {
  return SealedEvent.textOf(wire);
}

/** Keeps an Event that has to wait from holding on to the whole buffer that it arrived in. */
export function detach(wire: WireEvent): void {
  const text = textOf(wire);
  if (typeof text !== 'string') text.detach();
}

/** Estimates what it costs to hold an Event once it's parsed, in bytes. */
export function weightOf(wire: WireEvent): number {
  const text = wire.received ?? textOf(wire);
  return typeof text === 'string' ? jsonWeight(text) : text.weight;
}
