import type { Readable, Writable } from 'node:stream';

import { LineReader } from '@aepkit/binding-jsonl/reader';
import type { Incoming, TextDuplex } from '@aepkit/subscription-model';

/**
 * A pair of pipes as a transport, with one message per line (C6). Pipes have no cursors, so connect
 * with `replay: false`.
 */
export function stdioDuplex(input: Readable, output: Writable): TextDuplex {
  let closed = false;
  const close = (): void => {
    closed = true;
    if (!output.writableEnded) output.end();
    input.destroy();
  };
  // Without listeners, a closed pipe would end this process.
  output.on('error', close).on('close', close);
  input.on('error', close);

  return {
    // A closed pipe drops the text. It must not count as full, because it will never drain.
    send: (text) => closed || output.write(`${text}\n`),
    drained: () =>
      new Promise((resolve) => {
        const settle = (): void => {
          output.off('drain', settle).off('close', settle);
          resolve();
        };
        if (closed || output.destroyed || !output.writableNeedDrain) resolve();
        else output.on('drain', settle).on('close', settle);
      }),
    incoming: lines(input),
    close,
  };
}

async function* lines(input: Readable): AsyncGenerator<Incoming, void, void> {
  const reader = new LineReader();
  try {
    for await (const chunk of input as AsyncIterable<Uint8Array>) {
      for (const item of reader.push(chunk)) {
        yield item.type === 'line' ? item.text : { bad: item.code };
      }
    }
  } catch {
    // Treat a broken pipe like a closed one.
  }
}
