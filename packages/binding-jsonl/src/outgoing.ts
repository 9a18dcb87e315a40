// Turns Events into lines, for both files and streams.
import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { isWireEvent } from '@aepkit/envelope/helpers';

import { JsonlWriteError } from './errors.js';

export const OUTPUT_LIMITS = {
  /**
   * Maximum size of a line in bytes, without its line feed.
   * @defaultValue 1_048_576 (1 MiB)
   */
  maxLineBytes: 1_048_576,
  /**
   * Maximum number of bytes queued for writing.
   * @defaultValue 67_108_864 (64 MiB)
   */
  maxQueuedBytes: 67_108_864,
};

/** An Event to write: as received, or built in code. */
export type Writable = WireEvent | AepEvent;

/** An Event that's serialized during `append`, so the caller's later changes don't affect it. */
interface OutgoingLine extends WireEvent {
  /** Size of the text in bytes, with its line feed. */
  readonly size: number;
}

/** Serializes each Event to a line, and throws if any of them can't be written. */
export function outgoingLines(
  events: Writable | readonly Writable[],
  maxLineBytes: number,
): OutgoingLine[] {
  return (isList(events) ? events : [events]).map((event) => outgoingLine(event, maxLineBytes));
}

/** `Array.isArray` doesn't narrow to a readonly array. */
function isList(events: Writable | readonly Writable[]): events is readonly Writable[] {
  return Array.isArray(events);
}

/** A line contains exactly one Event and ends in its only line feed (AEP-0003 §3.1). */
function outgoingLine(event: Writable, maxLineBytes: number): OutgoingLine {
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

/** Throws `queue-full` unless `size` more bytes fit into a queue. */
export function checkCapacity(
  size: number,
  { queuedBytes, maxQueuedBytes }: { queuedBytes: number; maxQueuedBytes: number },
): void {
  // An empty queue accepts a call of any size, since its Events are already in memory.
  if (queuedBytes > 0 && queuedBytes + size > maxQueuedBytes) {
    throw new JsonlWriteError(
      'queue-full',
      `more than ${maxQueuedBytes} bytes are queued. Await earlier appends first`,
    );
  }
}
