// An Event that came as bytes is only decoded and parsed on demand. A log needs neither.
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { attributesOf as sharedAttributesOf, textOf } from '@aepkit/envelope/internal';

/** Returns an Event whose `data` may be empty, since that isn't parsed. Don't change it. */
export function attributesOf(wire: WireEvent): AepEvent {
  return sharedAttributesOf(wire);
}

/** Returns an Event's `json` as UTF-8, without decoding it first. The bytes are yours to keep. */
export function jsonBytes(wire: WireEvent): Uint8Array {
  const text = textOf(wire);
  // A pooled buffer would share its memory with other Events.
  if (typeof text === 'string') return new TextEncoder().encode(text);
  const bytes = new Uint8Array(text.length);
  text.copyTo(bytes, 0);
  return bytes;
}
