// Entry `@aepkit/subscription-model/pipe` (Node only).
import type { Readable, Writable } from 'node:stream';

import { decodeUtf8 } from '@aepkit/envelope/internal';
import { type BufferedLine, checkLimit, ignoreErrors, LineBuffer } from '@aepkit/utils';

import type { TextDuplex } from './duplex.js';
import { DEFAULT_MAX_DELIVERY_BYTES } from './message.js';
import type { Incoming } from './peer.js';

export interface PipeOptions {
  /**
   * Maximum size of a line in bytes. A longer one is skipped.
   *
   * @defaultValue 1 MiB plus 64 KiB
   */
  readonly maxMessageBytes?: number;
}

/**
 * Wraps a pair of pipes as a transport with one message per line (C6). A broken pipe counts as
 * closed. The draft has no cursors on pipes, so pass `transport: 'stdio'` to the producer.
 *
 * @throws RangeError if the limit is invalid
 * @example
 * ```ts
 * await runProducer(producer, pipeDuplex(child.stdout, child.stdin), { transport: 'stdio' });
 * ```
 */
export function pipeDuplex(
  input: Readable,
  output: Writable,
  { maxMessageBytes = DEFAULT_MAX_DELIVERY_BYTES }: PipeOptions = {},
): TextDuplex {
  checkLimit('maxMessageBytes', maxMessageBytes);
  let isClosed = false;
  const close = (): void => {
    isClosed = true;
    if (!output.writableEnded) output.end();
    input.destroy();
  };
  // Without error listeners, a broken pipe would crash the process.
  output.on('error', close).on('close', close);
  input.on('error', close);

  return {
    // A closed pipe drops the text without signaling backpressure, since it would never drain.
    send: (text) => isClosed || output.write(`${text}\n`),
    drained: () =>
      new Promise((resolve) => {
        const settle = (): void => {
          output.off('drain', settle).off('close', settle);
          resolve();
        };
        if (isClosed || output.destroyed || !output.writableNeedDrain) resolve();
        else output.on('drain', settle).on('close', settle);
      }),
    incoming: readLines(input, maxMessageBytes),
    close,
  };
}

/** Drops an unterminated final line, which may be truncated. */
async function* readLines(input: Readable, maxBytes: number): AsyncGenerator<Incoming> {
  const buffer = new LineBuffer(maxBytes);
  try {
    for await (const chunk of input as AsyncIterable<Uint8Array>) {
      for (const bytes of buffer.split(chunk)) {
        const line = decodeLine(bytes, maxBytes);
        if (line !== '') yield line;
      }
    }
  } catch {
    // The error listener has already closed the transport.
  }
}

function decodeLine({ bytes, size }: BufferedLine, maxBytes: number): Incoming {
  if (size > maxBytes) return { bad: 'line-too-long' };
  return ignoreErrors(() => decodeUtf8(bytes).trim()) ?? { bad: 'invalid-utf8' };
}
