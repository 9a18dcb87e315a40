// Turns Events into lines, for both files and streams.
import type { WireEvent } from '@aepkit/envelope';
import { toWireEvents } from '@aepkit/envelope/internal';

import { JsonlWriteError } from './errors.js';

/** An Event that's serialized during `append`, so the caller's later changes don't affect it. */
interface OutgoingLine extends WireEvent {
  /** Size of the text in bytes, with its line feed. */
  readonly size: number;
}

/** Serializes each Event to a line, and throws if any of them can't be written. */
export function outgoingLines(events: unknown, maxLineBytes: number): OutgoingLine[] {
  const wires = toWireEvents(events, { maxBytes: Infinity });
  return wires.map((wire) => outgoingLine(wire, maxLineBytes));
}

/** A line contains exactly one Event and ends in its only line feed (AEP-0003 §3.1). */
function outgoingLine(wire: WireEvent, maxLineBytes: number): OutgoingLine {
  const { json } = wire;
  if (json.includes('\n') || json.includes('\r')) {
    throw new JsonlWriteError('not-one-line', 'the JSON text of the Event must be one line');
  }
  const jsonBytes = Buffer.byteLength(json);
  if (jsonBytes > maxLineBytes) {
    throw new JsonlWriteError(
      'too-large',
      `the Event is larger than ${maxLineBytes} bytes. Shorten it, or raise maxLineBytes`,
    );
  }
  return { event: wire.event, json, size: jsonBytes + 1 };
}

export function totalSize(lines: readonly { readonly size: number }[]): number {
  return lines.reduce((sum, line) => sum + line.size, 0);
}
