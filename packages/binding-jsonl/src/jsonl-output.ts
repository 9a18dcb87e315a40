import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { isWireEvent } from '@aepkit/envelope/helpers';
import { resolveLimits } from '@aepkit/utils';

import { JsonlWriteError, writeError } from './errors.js';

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
  const list = Array.isArray(events) ? (events as readonly Writable[]) : [events as Writable];
  return list.map((event) => outgoingLine(event, maxLineBytes));
}

/** Returns the total size of the lines in bytes, or throws `queue-full` if they don't fit. */
export function checkCapacity(
  lines: readonly OutgoingLine[],
  queuedBytes: number,
  maxQueuedBytes: number,
): number {
  const size = lines.reduce((sum, line) => sum + line.size, 0);
  // An empty queue accepts a call of any size, since its Events are already in memory.
  if (queuedBytes > 0 && queuedBytes + size > maxQueuedBytes) {
    throw new JsonlWriteError(
      'queue-full',
      `more than ${maxQueuedBytes} bytes are queued. Await earlier appends first`,
    );
  }
  return size;
}

/** A line contains exactly one Event and ends in its only line feed (AEP-0003 §3.1). */
function outgoingLine(event: Writable, maxLineBytes: number): OutgoingLine {
  const wire = isWireEvent(event) ? event : wireEvent(event, { maxBytes: Infinity });
  const { json } = wire;
  if (json === '' || json.includes('\n') || json.includes('\r')) {
    throw new JsonlWriteError('not-one-line', 'the JSON text of the Event must be one line');
  }
  const size = Buffer.byteLength(json) + 1;
  if (size - 1 > maxLineBytes) {
    throw new JsonlWriteError(
      'too-large',
      `the Event is larger than ${maxLineBytes} bytes. Shorten it, or raise maxLineBytes`,
    );
  }
  return { event: wire.event, json, size };
}

export const OUTPUT_LIMITS = {
  /**
   * Maximum size of a line in bytes, without its line feed.
   *
   * @defaultValue 1_048_576 (1 MiB)
   */
  maxLineBytes: 1_048_576,
  /**
   * Maximum number of bytes queued for writing.
   *
   * @defaultValue 67_108_864 (64 MiB)
   */
  maxQueuedBytes: 67_108_864,
};

/** Size limits for a writer. `Infinity` disables a limit. */
export type JsonlOutputOptions = Partial<Readonly<typeof OUTPUT_LIMITS>>;

/**
 * Writes Events to a stream such as standard output (AEP-0003 §3.1). Each call of `append` is one
 * write of complete lines. The system may still split a long write to a pipe.
 *
 * If the reader closes a pipe, `append` rejects with `broken-pipe` from then on.
 *
 * @example
 * ```ts
 * const output = new JsonlOutput(process.stdout);
 * await output.append(event);
 * ```
 */
export class JsonlOutput {
  readonly #stream: NodeJS.WritableStream & { readonly writableLength?: number };
  readonly #limits: Required<JsonlOutputOptions>;
  #failure: JsonlWriteError | undefined;

  constructor(
    stream: NodeJS.WritableStream & { readonly writableLength?: number },
    options: JsonlOutputOptions = {},
  ) {
    this.#stream = stream;
    this.#limits = resolveLimits(options, OUTPUT_LIMITS);
    // Without a listener, a pipe error would crash the process.
    stream.on('error', (error: unknown) => {
      this.#failure ??= writeError(error);
    });
    stream.on('close', () => {
      this.#failure ??= new JsonlWriteError('closed', 'the stream is closed');
    });
  }

  /**
   * Writes one or more Events. Resolves once the stream has flushed them, so awaiting it applies
   * backpressure.
   *
   * @throws {@link JsonlWriteError} if the Events can't be written
   * @throws {@link EnvelopeError} if an Event is invalid
   */
  async append(events: Writable | readonly Writable[]): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    const lines = outgoingLines(events, this.#limits.maxLineBytes);
    if (lines.length === 0) return;
    checkCapacity(lines, this.#stream.writableLength ?? 0, this.#limits.maxQueuedBytes);
    const text = lines.map(({ json }) => `${json}\n`).join('');
    await new Promise<void>((resolve, reject) => {
      this.#stream.write(text, 'utf8', (error) => {
        if (error === undefined || error === null) {
          resolve();
          return;
        }
        this.#failure ??= writeError(error);
        reject(this.#failure);
      });
    });
  }
}
