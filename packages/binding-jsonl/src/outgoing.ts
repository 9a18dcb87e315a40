// Turns Events into lines, for both files and streams.
import { type AepEvent, type EventInput, type WireEvent } from '@aepkit/envelope';
import { toWireEvent } from '@aepkit/envelope/helpers';

import { JsonlWriteError } from './errors.js';

/** An Event to write: as received, built in code, or as JSON text. */
export type OutgoingEvent = WireEvent | AepEvent | string;

/** One Event or a list. Each is checked as an `EventInput`, so it can have a type of your own. */
export type OutgoingEvents<T> = OutgoingEvent | readonly OutgoingEvent[] | Checked<T>;

type Checked<T> = T extends readonly (infer Item)[]
  ? readonly (OutgoingEvent | EventInput<Item>)[]
  : EventInput<T>;

/** An Event that's serialized during `append`, so the caller's later changes don't affect it. */
interface OutgoingLine extends WireEvent {
  /** Size of the text in bytes, with its line feed. */
  readonly size: number;
}

/** Serializes each Event to a line, and throws if any of them can't be written. */
export function outgoingLines(events: unknown, maxLineBytes: number): OutgoingLine[] {
  return (Array.isArray(events) ? events : [events]).map((event: OutgoingEvent) =>
    outgoingLine(event, maxLineBytes),
  );
}

/** A line contains exactly one Event and ends in its only line feed (AEP-0003 §3.1). */
function outgoingLine(event: OutgoingEvent, maxLineBytes: number): OutgoingLine {
  const wire = toWireEvent(event, { maxBytes: Infinity });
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
