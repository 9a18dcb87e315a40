import { byteLengthOf, type FramePart, writePart } from '@aepkit/binding/internal/node';
import type { WireEvent } from '@aepkit/envelope';
import { textOf } from '@aepkit/envelope/internal';

/** The first byte of an unfragmented text frame (RFC 6455 §5.2). */
const FIN_TEXT = 0x81;

/** Encodes a WebSocket text frame. Server frames are unmasked, so all clients can share one. */
export function textFrame(text: FramePart): Uint8Array {
  const length = byteLengthOf(text);
  const header = frameHeader(length);
  const frame = Buffer.allocUnsafe(header.length + length);
  frame.set(header);
  writePart(text, frame, header.length);
  return frame;
}

/**
 * 126 and 127 introduce a 16-bit and a 64-bit length. The shifts need no `& 0xff`, because a buffer
 * keeps only the low byte.
 */
function frameHeader(length: number): number[] {
  if (length < 126) return [FIN_TEXT, length];
  if (length < 65_536) return [FIN_TEXT, 126, length >>> 8, length];
  return [FIN_TEXT, 127, 0, 0, 0, 0, length >>> 24, length >>> 16, length >>> 8, length];
}

/**
 * Returns an Event's original text (AEP-0003 §2), including the line breaks in a command (AEP-0004
 * §4.4).
 */
export function eventText(wire: WireEvent): string {
  return wire.received ?? wire.json;
}

/** A backend runs this once per Event and ceiling, and shares the result across connections. */
export function wsEncoder(wire: WireEvent): Uint8Array {
  return textFrame(wire.received ?? textOf(wire));
}
