// RPC for worker threads: the caller uses `Thread`, and the worker calls `serveTasks`.
import { realpathSync } from 'node:fs';
import { isMainThread, parentPort, Worker, type WorkerOptions } from 'node:worker_threads';

import { CodedError } from './errors.js';
import { heapLimit } from './heap.js';
import { isInstance } from './realms.js';
import { type Resolvers, withResolvers } from './tasks.js';

/** Functions by name. Their arguments and results must be cloneable, as for `postMessage`. */
type TaskTable<Tasks> = { readonly [Name in keyof Tasks]: (...values: never[]) => unknown };

interface TaskRequest {
  readonly id: number;
  readonly task: PropertyKey;
  readonly values: readonly unknown[];
}

type ThreadMessage =
  | { readonly id: number; readonly result: unknown }
  | { readonly id: number; readonly error: object }
  | { readonly notice: unknown };

/** Thrown if a thread dies or is stopped before returning a result. */
export class ThreadError extends CodedError<'thread-ended'> {
  override readonly name = 'ThreadError';
}

/** Without a limit, a thread may use as much memory as the whole process. */
const MAX_HEAP_MB = 1024;

/**
 * `Worker` options, plus a listener. `resourceLimits.maxOldGenerationSizeMb` is 1024 unless you set
 * it, but never more than the caller's own heap. A thread that exceeds it is terminated.
 */
export interface ThreadOptions<Notice> extends WorkerOptions {
  /** Called with each value that the thread passes to {@link sendNotice}. */
  readonly onNotice?: (notice: Notice) => void;
}

/**
 * Returns the URL of the module `name` next to another module in a package. A thread cannot load
 * TypeScript, so a source file gets the built module in `dist`.
 * @param base `import.meta.url` of a module directly in `src`
 */
export function threadUrl(name: string, base: string): URL {
  const built = base.endsWith('.ts') ? base.replace(/^(.*)\/src\//, '$1/dist/') : base;
  return new URL(`./${name}.js`, built);
}

/**
 * A worker thread whose module calls {@link serveTasks}. It starts with the first call, and
 * restarts if it has exited. An idle thread does not keep the process alive.
 * @example
 * ```ts
 * const thread = new Thread<{ add(a: number, b: number): number }>(url, { name: 'sums' });
 * await thread.call('add', 1, 2); // 3
 * ```
 */
export class Thread<Tasks extends TaskTable<Tasks>, Notice = never> {
  readonly #url: URL;
  readonly #options: ThreadOptions<Notice>;
  #running: ActiveWorker | undefined;
  #isClosed = false;
  #lastId = 0;

  constructor(url: URL, options: ThreadOptions<Notice> = {}) {
    this.#url = url;
    this.#options = options;
  }

  /** Whether the thread is running, so that a call wouldn't have to start it. */
  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /**
   * Runs a task. Tasks start in call order. If one throws, its call rejects with a plain `Error`
   * that has the same properties.
   *
   * @throws {@link ThreadError} if the thread ends first
   */
  async call<Name extends keyof Tasks>(
    task: Name,
    ...values: Parameters<Tasks[Name]>
  ): Promise<Awaited<ReturnType<Tasks[Name]>>> {
    if (this.#isClosed) throw new ThreadError('thread-ended', 'the thread is closed');
    this.#running ??= this.#start();
    const { worker, calls } = this.#running;
    const call = withResolvers<unknown>();
    this.#lastId += 1;
    worker.postMessage({ id: this.#lastId, task, values } satisfies TaskRequest);
    worker.ref();
    calls.set(this.#lastId, call);
    return (await call.promise) as Awaited<ReturnType<Tasks[Name]>>;
  }

  /**
   * Ends the thread, and frees its memory. Pending calls reject. The next call starts another one.
   */
  async stop(): Promise<void> {
    const worker = this.#running?.worker;
    this.#running = undefined;
    await worker?.removeAllListeners('message').terminate();
  }

  /** Like {@link stop}, but later calls reject, too. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.stop();
  }

  #start(): ActiveWorker {
    ensureValidCwd();
    const { onNotice, ...options } = this.#options;
    const maxOldGenerationSizeMb = Math.min(
      options.resourceLimits?.maxOldGenerationSizeMb ?? MAX_HEAP_MB,
      heapLimit() / 1024 ** 2,
    );
    const resourceLimits = { ...options.resourceLimits, maxOldGenerationSizeMb };
    const worker = new Worker(this.#url, { ...options, resourceLimits });
    const running: ActiveWorker = { worker, calls: new Map() };
    let cause: unknown = 'it was stopped';
    worker
      .on('message', (message: ThreadMessage) => {
        if ('notice' in message) onNotice?.(message.notice as Notice);
        else settle(running, message);
      })
      .on('error', (error) => {
        cause = error;
      })
      .on('exit', () => {
        if (this.#running === running) this.#running = undefined;
        const message = `the thread ended: ${String(cause)}`;
        for (const { reject } of running.calls.values()) {
          reject(new ThreadError('thread-ended', message, { cause }));
        }
      });
    return running;
  }
}

interface ActiveWorker {
  readonly worker: Worker;
  /** Pending calls by id. */
  readonly calls: Map<number, Resolvers<unknown>>;
}

function settle(
  { worker, calls }: ActiveWorker,
  message: Extract<ThreadMessage, { id: number }>,
): void {
  const call = calls.get(message.id);
  calls.delete(message.id);
  if (calls.size === 0) worker.unref();
  if ('result' in message) call?.resolve(message.result);
  else call?.reject(Object.assign(new Error(), message.error));
}

/**
 * Serves a {@link Thread}'s calls. Call it once, in the worker's module.
 *
 * @param createTasks runs on the first call. If it throws, that call rejects and the next one
 * retries
 * @param serializeError picks the error properties to send to the caller. Without it, they're the
 * name, message, stack, and any string or number properties such as `code`
 */
export function serveTasks<Tasks extends TaskTable<Tasks>>(
  createTasks: () => Tasks,
  serializeError: (error: unknown) => object = copyError,
): void {
  let tasks: Tasks | undefined;

  async function serve({ id, task, values }: TaskRequest): Promise<void> {
    try {
      tasks ??= createTasks();
      send({ id, result: await tasks[task as keyof Tasks](...(values as never[])) });
    } catch (error) {
      send({ id, error: serializeError(error) });
    }
  }

  // Serve each request in a later tick. Node reads up to 1,000 messages in a row, so a flood of
  // calls would otherwise stop all other work.
  parentPort?.on('message', (request: TaskRequest) => setImmediate(() => void serve(request)));
}

/** Passes a value from the thread to `onNotice` of its {@link Thread}. */
export function sendNotice(notice: unknown): void {
  send({ notice });
}

function send(message: ThreadMessage): void {
  parentPort?.postMessage(message);
}

/** `postMessage` would clone an error without its `code`. */
function copyError(error: unknown): object {
  if (!isInstance(error, Error)) return { message: String(error) };
  const { name, message, stack } = error;
  const scalarProperties = Object.entries(error).filter(([, value]) =>
    ['string', 'number'].includes(typeof value),
  );
  return { ...Object.fromEntries(scalarProperties), name, message, stack };
}

/** Node can't start a thread if the working directory has been deleted. */
function ensureValidCwd(): void {
  try {
    // `process.cwd` is cached, so it wouldn't notice.
    realpathSync.native('.');
  } catch (error) {
    if (isMainThread && (error as NodeJS.ErrnoException).code === 'ENOENT') process.chdir('/');
  }
}
