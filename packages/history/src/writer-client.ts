import { Worker } from 'node:worker_threads';

import { fromFailure, type HistoryError } from './errors.js';
import type { ResolvedOptions } from './options.js';
import type { WriterRequest, WriterResponse, WriterTasks } from './writer-thread.js';

// The tests of this package run this file as TypeScript. A thread cannot load TypeScript there, so
// it uses the built file.
const THREAD = new URL(
  import.meta.url.endsWith('.ts') ? '../dist/writer-thread.js' : './writer-thread.js',
  import.meta.url,
);

/**
 * The thread keeps little between commits. Without a limit, its garbage grows to dozens of
 * megabytes.
 */
const THREAD_MEMORY = { maxYoungGenerationSizeMb: 12 };

/**
 * Runs {@link WriterTasks} in a separate thread, which begins them in the order of the calls. If
 * the thread dies, its calls reject with `unavailable`, and the next call starts another one. An
 * idle thread does not keep the process alive.
 */
export class WriterClient {
  /** The latest error that found the file damaged. */
  damage: HistoryError | undefined;
  /** Functions that are called after activities have changed. */
  readonly listeners: Set<() => void> = new Set<() => void>();
  readonly #options: ResolvedOptions;
  /** Calls without a response, by id. */
  readonly #calls = new Map<number, PromiseWithResolvers<unknown>>();
  #thread: Worker | undefined;
  #lastId = 0;

  constructor(options: ResolvedOptions) {
    this.#options = options;
  }

  /** Rejects with HistoryError. */
  call<Task extends keyof WriterTasks>(
    task: Task,
    ...values: Parameters<WriterTasks[Task]>
  ): Promise<Awaited<ReturnType<WriterTasks[Task]>>> {
    const call = Promise.withResolvers();
    this.#lastId += 1;
    this.#thread ??= this.#start();
    this.#thread.postMessage({ id: this.#lastId, task, values } satisfies WriterRequest);
    this.#thread.ref();
    this.#calls.set(this.#lastId, call);
    return call.promise as never;
  }

  /** Closes the file and ends the thread. */
  async close(): Promise<void> {
    if (this.#thread !== undefined) await this.call('close').catch(() => undefined);
    await this.#thread?.removeAllListeners('message').terminate();
  }

  #start(): Worker {
    let reason = 'it was stopped';
    return new Worker(THREAD, {
      workerData: this.#options,
      name: 'aepkit history',
      resourceLimits: THREAD_MEMORY,
    })
      .on('message', (response: WriterResponse) => this.#receive(response))
      .on('error', (error) => {
        reason = String(error);
      })
      .on('exit', () => {
        this.#thread = undefined;
        const message = `${this.#options.path}: the writing thread ended: ${reason}. Try again`;
        for (const id of this.#calls.keys()) {
          this.#receive({ id, failure: { code: 'unavailable', message } });
        }
      });
  }

  #receive({ id, result, failure, hasChanged }: WriterResponse): void {
    const error = failure === undefined ? undefined : fromFailure(failure);
    if (error?.code === 'corrupt') this.damage = error;

    if (id !== undefined) {
      const call = this.#calls.get(id);
      this.#calls.delete(id);
      if (error === undefined) call?.resolve(result);
      else call?.reject(error);
    }
    if (this.#calls.size === 0) this.#thread?.unref();

    if (hasChanged) {
      for (const listener of [...this.listeners]) listener();
    }
  }
}
