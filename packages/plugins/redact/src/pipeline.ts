import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

import { MAX_TOKENS, type Principal, senderOf } from '@aepkit/access';
import { parseStored, type WireEvent } from '@aepkit/envelope';
import type { RedactorOptions } from '@aepkit/redaction';
import { BoundedMap, serial } from '@aepkit/utils';

/** The Event that reaches this many characters ends a task. Then the next caller has its turn. */
const TASK_CHARS = 65_536;

// Tests run this file as TypeScript, which a thread cannot load. They use the built file.
const THREAD = new URL(
  import.meta.url.endsWith('.ts') ? '../dist/redact-thread.js' : './redact-thread.js',
  import.meta.url,
);

/** Work for the thread. It responds with the JSON text of each copy. */
export interface Task {
  readonly texts: readonly string[];
  readonly maxBytes: number;
  /** Only present in the first task, and if the options have changed. */
  readonly options: RedactorOptions | undefined;
}

/** Options of {@link Pipeline}. */
export interface PipelineOptions {
  /** Maximum size of a copy in bytes. */
  readonly maxBytes: number;
  readonly readOptions: () => RedactorOptions;
  readonly onError: (error: unknown) => void;
}

/**
 * Redacts Events in a thread, which starts with the first of them. Callers take turns: each has at
 * most one task in the queue of the thread.
 */
export class Pipeline {
  readonly #options: PipelineOptions;
  readonly #threadQueue = serial();
  readonly #callerQueues = new BoundedMap<ReturnType<typeof serial>>(MAX_TOKENS);
  readonly #closing = new AbortController();
  #thread: Worker | undefined;
  /** The options that the thread has. */
  #sent: RedactorOptions | undefined;

  constructor(options: PipelineOptions) {
    this.#options = options;
  }

  /** Returns a copy of each Event. Rejects if the thread dies. The next call starts another. */
  async redact(events: readonly WireEvent[], caller: Principal): Promise<WireEvent[]> {
    const sender = senderOf(caller);
    const callerQueue = this.#callerQueues.get(sender) ?? serial();
    this.#callerQueues.set(sender, callerQueue);

    const copies: WireEvent[] = [];
    for (const texts of splitTasks(events)) {
      const results = await callerQueue(() => this.#threadQueue(() => this.#run(texts)));
      for (const json of results) copies.push({ json, event: parseStored(json) });
    }
    return copies;
  }

  /** Ends the thread. Unfinished calls reject. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#thread?.terminate();
  }

  async #run(texts: readonly string[]): Promise<readonly string[]> {
    const { signal } = this.#closing;
    signal.throwIfAborted();
    this.#thread ??= this.#startThread();

    const { maxBytes, readOptions } = this.#options;
    const options = readOptions();
    const task: Task = { texts, maxBytes, options: options === this.#sent ? undefined : options };
    this.#sent = options;
    this.#thread.postMessage(task);
    const [results] = (await once(this.#thread, 'message', { signal })) as [string[]];
    return results;
  }

  #startThread(): Worker {
    this.#sent = undefined;
    return new Worker(THREAD, { name: 'aepkit redaction' }).on('error', (error) => {
      this.#thread = undefined;
      this.#options.onError(error);
    });
  }
}

function* splitTasks(events: readonly WireEvent[]): Generator<string[]> {
  const texts: string[] = [];
  let chars = 0;
  for (const { json } of events) {
    texts.push(json);
    chars += json.length;
    if (chars < TASK_CHARS) continue;
    yield texts.splice(0);
    chars = 0;
  }
  if (texts.length > 0) yield texts;
}
