import type { RedactorOptions } from '@aepkit/redaction';
import { Thread, threadUrl } from '@aepkit/utils/threads';

import type { Batch, FileRequest } from './read-file.js';
import type { ReadTasks } from './read-tasks.js';

/**
 * The reader keeps little between batches, and these limits make a hostile file crash only its
 * thread. Hitting them inside `JSON.parse` would kill the process, so `transcriptLines` also bounds
 * each line. Without the young generation limit, garbage would add about 140 MB to the monitor.
 */
const READER_MEMORY = { maxYoungGenerationSizeMb: 24, maxOldGenerationSizeMb: 512 };

export type ReadThread = Pick<Thread<ReadTasks>, 'call' | 'stop'>;

/** The thread starts lazily, on its first call. */
export function createReadThread(): Thread<ReadTasks> {
  return new Thread(threadUrl('transcript-thread', import.meta.url), {
    name: 'aepkit transcripts',
    resourceLimits: READER_MEMORY,
  });
}

/** The thread couldn't read a file to the end, for the reason in `cause`. */
export class UnreadableError extends Error {
  override readonly name = 'UnreadableError';
}

let lastId = 0;

/**
 * A transcript that's open in the reader thread. The reader stays one batch ahead, so it works
 * while this thread stores, and waits if storing is slow.
 */
export class OpenFile {
  readonly #thread: ReadThread;
  readonly #id: number;
  #next: Promise<Batch>;

  constructor(thread: ReadThread, request: FileRequest, redaction: RedactorOptions) {
    lastId += 1;
    this.#id = lastId;
    this.#thread = thread;
    this.#next = readAhead(thread.call('open', this.#id, request, redaction));
  }

  /** Returns the next batch. The last one has an `end`. Rejects with {@link UnreadableError}. */
  async next(): Promise<Batch> {
    const batch = await this.#next.catch((cause: unknown) => {
      throw new UnreadableError('cannot read a transcript', { cause });
    });
    if (batch.end === undefined) this.#next = readAhead(this.#thread.call('next', this.#id));
    return batch;
  }

  /** Never rejects, even if the thread has died. */
  async close(): Promise<void> {
    await this.#thread.call('close', this.#id).catch(() => undefined);
  }
}

/** A prefetched batch may never be awaited, so its rejection must not count as unhandled. */
function readAhead(batch: Promise<Batch>): Promise<Batch> {
  batch.catch(() => undefined);
  return batch;
}
