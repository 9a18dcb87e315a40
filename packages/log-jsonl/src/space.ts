import { readFile, stat } from 'node:fs/promises';

import { readInto } from './segment.js';

/**
 * Holds one file after another, so each result is only valid until the next call. A new buffer for
 * each would keep the garbage collector busier than the work itself.
 */
export class Space {
  #bytes = Buffer.alloc(0);

  async read(path: string): Promise<Buffer> {
    const { size } = await stat(path);
    const bytes = await readInto(this.#take(size + 1), path, 0);
    // The read may have stopped early, or the file may have grown.
    return bytes.length === size ? bytes : await readFile(path);
  }

  join(chunks: readonly Buffer[]): Buffer {
    const joined = this.#take(chunks.reduce((sum, { length }) => sum + length, 0));
    let end = 0;
    for (const chunk of chunks) end += chunk.copy(joined, end);
    return joined;
  }

  #take(size: number): Buffer {
    if (size > this.#bytes.length) this.#bytes = Buffer.allocUnsafe(size);
    return this.#bytes.subarray(0, size);
  }
}
