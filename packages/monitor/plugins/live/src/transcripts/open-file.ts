import type { RedactorOptions } from '@aepkit/redaction';
import { Thread, threadUrl } from '@aepkit/utils/threads';

import type { Batch, FileRequest } from './read-file.js';
import type { ReadTasks } from './read-tasks.js';

/**
 * The thread that reads transcripts keeps little between batches. A hostile file ends only it.
 * But inside `JSON.parse` the limit would end the process, so `transcriptLines` bounds each text.
 * Without the limit for the young generation, its garbage would add about 140 MB to a collector.
 */
const READER_MEMORY = { maxYoungGenerationSizeMb: 24, maxOldGenerationSizeMb: 512 };

/** The thread that reads transcripts. */
export type ReadThread = Pick<Thread<ReadTasks>, 'call' | 'stop'>;

/** Creates a {@link ReadThread}, which starts with its first call. */
export function createReadThread(): Thread<ReadTasks> {
  return new Thread(threadUrl('transcript-thread', import.meta.url), {
    name: 'aepkit transcripts',
    resourceLimits: READER_MEMORY,
  });
}

/** The thread cannot read a file to its end. Its `cause` says why. */
export class UnreadableError extends Error {
  override readonly name = 'UnreadableError';
}

let lastId = 0;

/**
 * A transcript that the thread reads. The thread is one batch ahead: it works while this thread
 * stores, and it waits if storing is slow.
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

  /** Lets the thread close the file. Never rejects. */
  async close(): Promise<void> {
    await this.#thread.call('close', this.#id).catch(() => undefined);
  }
}

/**
 * Nobody may ever ask for a batch that was read ahead, so its error must not count as unhandled.
 */
function readAhead(batch: Promise<Batch>): Promise<Batch> {
  batch.catch(() => undefined);
  return batch;
}
