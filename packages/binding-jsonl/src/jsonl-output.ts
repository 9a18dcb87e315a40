import type { Sendable } from '@aepkit/envelope';
import {
  checkOptionNames,
  type Optional,
  type OptionNames,
  type Resolved,
  resolveLimits,
} from '@aepkit/utils';

import { JsonlWriteError, writeError } from './errors.js';
import { outgoingLines, totalSize } from './outgoing.js';
import { checkCapacity, OUTPUT_LIMITS } from './output-limits.js';

type OutputStream = NodeJS.WritableStream & { readonly writableLength?: number };

/** Size limits for a writer. `Infinity` disables a limit. */
export type JsonlOutputOptions = Optional<typeof OUTPUT_LIMITS>;

const OPTIONS: OptionNames<JsonlOutputOptions> = { ...OUTPUT_LIMITS };

/**
 * Writes Events to a stream such as standard output (AEP-0003 §3.1). Each call of `append` is one
 * write of complete lines. The system may still split a long write to a pipe.
 *
 * If the reader closes a pipe, `append` rejects with `broken-pipe` from then on.
 *
 * It has no `close`, since the stream is yours to end.
 *
 * @example
 * ```ts
 * const output = new JsonlOutput(process.stdout);
 * await output.append(event);
 * ```
 */
export class JsonlOutput {
  readonly #stream: OutputStream;
  readonly #limits: Resolved<JsonlOutputOptions>;
  #failure: JsonlWriteError | undefined;

  /** @throws RangeError or TypeError if an argument is invalid */
  constructor(stream: OutputStream, options: JsonlOutputOptions = {}) {
    checkOptionNames('JsonlOutput', options, OPTIONS);
    if (typeof (stream as Partial<OutputStream> | undefined)?.on !== 'function') {
      throw new TypeError(
        'pass a Node stream, such as process.stdout. For a path, use JsonlWriter',
      );
    }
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
  async append<const T>(events: Sendable<T>): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    const { maxLineBytes, maxQueuedBytes } = this.#limits;
    const lines = outgoingLines(events, maxLineBytes);
    if (lines.length === 0) return;
    const queuedBytes = this.#stream.writableLength ?? 0;
    checkCapacity(totalSize(lines), { queuedBytes, maxQueuedBytes });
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
