import { Thread, ThreadError, threadUrl } from '@aepkit/utils/threads';

import { type Failure, fromFailure, HistoryError } from './errors.js';
import type { ResolvedOptions } from './options.js';
import type { WriterNotice, WriterTasks } from './writer-thread.js';

/**
 * The thread keeps little between commits. Without a limit, its garbage grows to dozens of
 * megabytes.
 */
const THREAD_MEMORY = { maxYoungGenerationSizeMb: 12 };

/**
 * Runs {@link WriterTasks} in a separate thread, which begins them in the order of the calls. If
 * the thread dies, its calls reject with `unavailable`, and the next call starts another one.
 */
export class WriterClient {
  /** The latest error that found the file damaged. */
  damage: HistoryError | undefined;
  /** Functions that are called after activities have changed. */
  readonly listeners: Set<() => void> = new Set<() => void>();
  readonly #path: string;
  readonly #thread: Thread<WriterTasks, WriterNotice>;

  constructor(options: ResolvedOptions) {
    this.#path = options.path;
    this.#thread = new Thread(threadUrl('writer-thread', import.meta.url), {
      workerData: options,
      name: 'aepkit history',
      resourceLimits: THREAD_MEMORY,
      onNotice: (notice) => this.#receive(notice),
    });
  }

  /** Rejects with HistoryError. */
  async call<Task extends keyof WriterTasks>(
    task: Task,
    ...values: Parameters<WriterTasks[Task]>
  ): Promise<Awaited<ReturnType<WriterTasks[Task]>>> {
    try {
      return await this.#thread.call(task, ...values);
    } catch (error) {
      if (!(error instanceof ThreadError)) throw this.#noteFailure(error as Failure);
      const message = `${this.#path}: cannot write, because ${error.message}. Try again`;
      throw new HistoryError('unavailable', message);
    }
  }

  /** Closes the file and ends the thread. */
  async close(): Promise<void> {
    if (this.#thread.isRunning) await this.call('close').catch(() => undefined);
    await this.#thread.close();
  }

  #receive(notice: WriterNotice): void {
    if (notice !== 'changed') this.#noteFailure(notice);
    else for (const listener of [...this.listeners]) listener();
  }

  #noteFailure(failure: Failure): HistoryError {
    const error = fromFailure(failure);
    if (error.code === 'corrupt') this.damage = error;
    return error;
  }
}
