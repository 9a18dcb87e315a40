import { reportFailure } from '@aepkit/binding/internal';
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

import { LogError } from './errors.js';
import { assertLog, type EventLog, type Follower } from './event-log.js';
import { type FollowHandler, type Following, newEvents, Turn } from './follower-turn.js';

const CLOSE_TIMEOUT_MS = 5000;
const DEFAULT_GRACE_MS = 30_000;
/** The process may exit after `close`, and the others then wait for all of the grace period. */
const MAX_GRACE_MS = 300_000;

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
 * the log can't replay, such as those without a session, are missed by a follower that's away or
 * far behind.
 *
 * On Cloudflare Workers, which cancel whatever outlives a request, `handler` is simply called once
 * for each commit.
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
  assertLog(log);
  checkOptionNames('followLog', options, OPTIONS);
  const report = (error: unknown): void => reportFailure(error, options);
  const graceMs = Math.min(
    checkDuration('graceMs', options.graceMs ?? DEFAULT_GRACE_MS),
    MAX_GRACE_MS,
  );
  if (isWorkerd()) return disposable(followCommits(log, handler, report));

  const closing = new AbortController();
  const following = { log, name, handler, report, start: log.offset(), closing: closing.signal };
  let running = Promise.resolve(true);
  const task: Task = async (signal) => {
    running = new Turn(following, signal).run();
    await running;
    // Otherwise, the task would start again before `close` has got to end it.
    if (closing.signal.aborted) await delay(systemTimers, Infinity, signal);
  };
  const leader = log.shared?.lead(name, task, graceMs) ?? leadLocally(log, name, task, graceMs);

  let closed: Promise<void> | undefined;
  async function close(): Promise<void> {
    closing.abort();
    const isDone = await within(systemTimers, CLOSE_TIMEOUT_MS, running);
    if (isDone !== true && log.durable !== true) {
      const message = `the follower ${name} was closed before it had handled every Event. A durable log would keep them for the next start`;
      report(new LogError('closed', message));
    }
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

function followCommits(
  log: EventLog,
  handler: FollowHandler,
  report: Following['report'],
): Follower {
  const removeListener = log.onCommit((batch) => {
    const { signal } = new AbortController();
    Promise.resolve({ events: newEvents(batch), signal })
      .then(handler)
      .catch(report);
  });
  return { close: () => Promise.resolve().then(removeListener) };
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
