// Turns Events into lines, for both files and streams.
import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { isWireEvent } from '@aepkit/envelope/helpers';

import { JsonlWriteError } from './errors.js';

/** An Event to write: as received, or built in code. */
export type OutgoingEvent = WireEvent | AepEvent;

/** An Event that's serialized during `append`, so the caller's later changes don't affect it. */
interface OutgoingLine extends WireEvent {
  /** Size of the text in bytes, with its line feed. */
  readonly size: number;
}

/** Serializes each Event to a line, and throws if any of them can't be written. */
export function outgoingLines(
  events: OutgoingEvent | readonly OutgoingEvent[],
  maxLineBytes: number,
): OutgoingLine[] {
  return (isList(events) ? events : [events]).map((event) => outgoingLine(event, maxLineBytes));
}

/** `Array.isArray` doesn't narrow to a readonly array. */
function isList(
  events: OutgoingEvent | readonly OutgoingEvent[],
): events is readonly OutgoingEvent[] {
  return Array.isArray(events);
}

/** A line contains exactly one Event and ends in its only line feed (AEP-0003 §3.1). */
function outgoingLine(event: OutgoingEvent, maxLineBytes: number): OutgoingLine {
  const wire = isWireEvent(event) ? event : wireEvent(event, { maxBytes: Infinity });
  const { json } = wire;
  if (json === '' || json.includes('\n') || json.includes('\r')) {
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
