import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { isWireEvent } from '@aepkit/envelope/internal';
import { resolveLimits } from '@aepkit/utils';

import { JsonlWriteError, writeError } from './errors.js';

/** An Event to write: as received, or built in code. */
export type Writable = WireEvent | AepEvent;

/**
 * An Event with its text. The text is taken during the call, so later changes by the caller do not
 * affect it.
 */
interface OutgoingLine extends WireEvent {
  /** Size of the text in bytes, with its line feed. */
  readonly size: number;
}

/**
 * Returns one line per Event. Throws `EnvelopeError` or {@link JsonlWriteError} if one of them
 * cannot be written.
 */
export function outgoingLines(
  events: Writable | readonly Writable[],
  maxLineBytes: number,
): OutgoingLine[] {
  const list = Array.isArray(events) ? (events as readonly Writable[]) : [events as Writable];
  return list.map((event) => outgoingLine(event, maxLineBytes));
}

/**
 * Returns the size of lines in bytes. Throws {@link JsonlWriteError} `queue-full` if they must not
 * be queued.
 */
export function checkRoom(
  lines: readonly OutgoingLine[],
  queuedBytes: number,
  maxQueuedBytes: number,
): number {
  const size = lines.reduce((sum, line) => sum + line.size, 0);
  // If nothing is waiting, accept a call of any size: its Events are in memory anyway.
  if (queuedBytes > 0 && queuedBytes + size > maxQueuedBytes) {
    throw new JsonlWriteError(
      'queue-full',
      `more than ${maxQueuedBytes} bytes are waiting. Wait for earlier calls`,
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

/** Limits of a writer, with defaults. */
export const OUTPUT_LIMITS = {
  /** Maximum size of a line in bytes, without its line feed. Default: 1 MiB. */
  maxLineBytes: 1_048_576,
  /** Maximum number of bytes that wait to be written. Default: 64 MiB. */
  maxQueuedBytes: 67_108_864,
};

/** Options of {@link JsonlOutput}. `Infinity` turns a limit off. */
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
    // Without a listener, an error of the pipe would end the process.
    stream.on('error', (error: unknown) => {
      this.#failure ??= writeError(error);
    });
    stream.on('close', () => {
      this.#failure ??= new JsonlWriteError('closed', 'the stream is closed');
    });
  }

  /**
   * Writes one Event or several. Resolves once the stream has flushed them, so awaiting it applies
   * backpressure.
   *
   * Rejects with {@link JsonlWriteError}, or with `EnvelopeError` for an invalid Event.
   */
  async append(events: Writable | readonly Writable[]): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    const lines = outgoingLines(events, this.#limits.maxLineBytes);
    if (lines.length === 0) return;
    checkRoom(lines, this.#stream.writableLength ?? 0, this.#limits.maxQueuedBytes);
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
