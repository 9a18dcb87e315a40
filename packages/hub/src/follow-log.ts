import { reportFailure } from '@aepkit/binding/internal';
import type { WireEvent } from '@aepkit/envelope';
import {
  backgroundTimers,
  checkDuration,
  checkOptionNames,
  delay,
  isWorkerd,
  type OptionNames,
  systemTimers,
  within,
  withResolvers,
} from '@aepkit/utils';

import { assertLog, type EventLog, type Follower } from './event-log.js';
import type { Dispatcher, TurnContext } from './follower/contracts.js';
import { toEntries } from './follower/feed.js';
import { SessionDispatcher } from './follower/session-dispatcher.js';
import type { SessionHandling } from './follower/session-worker.js';
import { HUNG_CALL_MS, Turn, type TurnOptions } from './follower/turn.js';

const BATCH_EVENTS = 500;
const CLOSE_TIMEOUT_MS = 5000;
const SAVE_TIMEOUT_MS = 1000;
const DEFAULT_GRACE_MS = 30_000;
/** The process may exit after `close`, and the others then wait for all of the grace period. */
const MAX_GRACE_MS = 300_000;

/**
 * Handles up to 500 Events, in log order and without duplicates. If it fails, it's called again.
 */
export type FollowHandler = (batch: {
  readonly events: readonly WireEvent[];
  /** Aborts once another follower may take over. That one then repeats the batch. */
  readonly signal: AbortSignal;
}) => unknown;

export interface FollowOptions {
  /**
   * Receives each failure of the handler or the log, and a `LogError` with the code
   * `replay-evicted` if Events were gone before the handler got them.
   * @defaultValue `console.error`
   */
  readonly onError?: ((error: unknown) => void) | undefined;
  /**
   * If the handler is still running when `close` returns, the next follower waits up to this long
   * for it, in milliseconds. More than five minutes count as five.
   * @defaultValue 30_000
   */
  readonly graceMs?: number | undefined;
}

const OPTIONS: OptionNames<FollowOptions> = { onError: true, graceMs: true };

type Task = (signal: AbortSignal) => Promise<void>;

/**
 * Passes each new Event to `handler` at least once, in log order, one batch at a time. A batch that
 * fails is retried with backoff, for as long as it takes.
 *
 * Only one follower per `name` is active at a time, and the next one continues where it stopped,
 * even after a restart if the log is durable. A new name starts at the end of the log. Events that
 * the log can't replay, such as those without a session, are missed by a follower that's away, or
 * that has 8 MB of them waiting.
 *
 * On Cloudflare Workers, which cancel whatever outlives a request, `handler` is simply called once
 * for each commit.
 *
 * The backoff grows to 30 seconds, and `close` gives the handler five seconds to finish. A crash
 * repeats about a second's worth of Events. Retention doesn't wait for a follower: `onError` gets
 * `replay-evicted`, even while the handler is stuck, and the rest follows.
 *
 * @throws TypeError if the log lacks a required member
 * @throws RangeError if `graceMs` is invalid
 * @example
 * ```ts
 * const follower = followLog(log, 'export', async ({ events }) => {
 *   await broker.send(events.map(({ json }) => json));
 * });
 * ```
 */
export function followLog(
  log: EventLog,
  name: string,
  handler: FollowHandler,
  options: FollowOptions = {},
): Follower & AsyncDisposable {
  return follow(log, name, (context) => batchDispatcher(context, handler), options);
}

/**
 * Like {@link followLog}, but passes single Events, in order within each session. One that fails is
 * retried while other sessions carry on.
 */
export function followSessions(
  log: EventLog,
  name: string,
  handling: SessionHandling,
  options: FollowOptions = {},
): Follower {
  return follow(log, name, (context) => new SessionDispatcher(context, handling), options);
}

function batchDispatcher({ ended, retry }: TurnContext, handler: FollowHandler): Dispatcher {
  return {
    async dispatch(entries) {
      for (let index = 0; index < entries.length; index += BATCH_EVENTS) {
        const events = entries.slice(index, index + BATCH_EVENTS).map(({ wire }) => wire);
        await retry(() => handler({ events, signal: ended }));
      }
    },
  };
}

function follow(
  log: EventLog,
  name: string,
  createDispatcher: TurnOptions['createDispatcher'],
  options: FollowOptions,
): Follower & AsyncDisposable {
  assertLog(log);
  checkOptionNames('followLog', options, OPTIONS);
  const report = (error: unknown): void => reportFailure(error, options);
  const graceMs = Math.min(
    checkDuration('graceMs', options.graceMs ?? DEFAULT_GRACE_MS),
    MAX_GRACE_MS,
  );
  const following = { log, name, report, start: log.offset(), graceMs, createDispatcher };
  if (isWorkerd()) return disposable(followCommits(following));

  const closing = new AbortController();
  let turn: Turn | undefined;
  let running = Promise.resolve();
  const task: Task = async (signal) => {
    turn = new Turn({ ...following, closing: closing.signal }, signal);
    running = turn.run();
    await running;
    // Otherwise, the task would start again before `close` has got to end it.
    if (closing.signal.aborted) await delay(systemTimers, Infinity, signal);
  };
  const leader = log.shared?.lead(name, task, graceMs) ?? leadLocally(log, name, task, graceMs);

  let closed: Promise<void> | undefined;
  async function close(): Promise<void> {
    closing.abort();
    await within(systemTimers, CLOSE_TIMEOUT_MS, running);
    await turn?.finishCalls(HUNG_CALL_MS - CLOSE_TIMEOUT_MS);
    // A call may still be running, and the log may be closed by the time it returns.
    if (turn !== undefined) await within(systemTimers, SAVE_TIMEOUT_MS, turn.end());
    await leader.close();
  }
  return disposable({
    close() {
      closed ??= close();
      return closed;
    },
  });
}

function disposable(follower: Follower): Follower & AsyncDisposable {
  return { ...follower, [Symbol.asyncDispose]: () => follower.close() };
}

/** Gives each commit its own dispatcher, so that one that's cancelled holds up no other. */
function followCommits(options: Omit<TurnOptions, 'closing'>): Follower {
  const { log, report, createDispatcher } = options;
  const retry: TurnContext['retry'] = (task) =>
    Promise.resolve()
      .then(task)
      .then(() => undefined, report);
  // Not a shared signal, whose listeners would keep each cancelled dispatcher in memory for good.
  let isOpen = true;
  const removeListener = log.onCommit((batch) => {
    const { signal } = new AbortController();
    const context = {
      ...options,
      closing: signal,
      ended: signal,
      retry,
      mayRetry: () => isOpen,
      onProgress: () => undefined,
    };
    void Promise.resolve(toEntries(batch)).then((entries) =>
      createDispatcher(context).dispatch(entries),
    );
  });
  return {
    close() {
      isOpen = false;
      return Promise.resolve().then(removeListener);
    },
  };
}

/** For each log and name, resolves once all of its followers so far have stopped. */
const localLeaders = new WeakMap<EventLog, Map<string, Promise<unknown>>>();

/** Stands in for `Sharing.lead` if a log belongs to one process. */
function leadLocally(log: EventLog, name: string, task: Task, graceMs: number): Follower {
  const leaders = localLeaders.get(log) ?? new Map<string, Promise<unknown>>();
  const previous = leaders.get(name);
  const stop = new AbortController();
  const closed = withResolvers();
  localLeaders.set(
    log,
    leaders.set(
      name,
      Promise.all([previous, closed.promise]).then(() => undefined),
    ),
  );
  async function run(): Promise<void> {
    if (previous !== undefined) await previous;
    while (!stop.signal.aborted) await task(stop.signal);
  }
  const running = run();
  return {
    close() {
      stop.abort();
      void within(backgroundTimers, graceMs, running).then(() => closed.resolve());
      return Promise.resolve();
    },
  };
}
