// Preact hooks that load data from the collector, and run the work that a click starts.
import { coalesced, delay, systemTimers } from '@aepkit/utils';
import { useEffect, useMemo, useState } from 'preact/hooks';

import { ApiError, errorText, get } from './api.js';
import { connection } from './live.js';
import type { Cost, UsageReport } from './schemas/index.js';

/** Answer of a route. After an error, and while a new path loads, `data` is the previous answer. */
export interface Loaded<T> {
  readonly data?: T | undefined;
  readonly error?: unknown;
  /** Loads it again. Never rejects. */
  readonly reload: () => Promise<void>;
}

/**
 * Runs a task, and again when `revision` changes. All changes during a run cause one further run. A
 * hidden page waits until it is shown. Returns `rerun`, which asks for another run, and `stop`, a
 * signal that aborts when `key` changes or the component is removed.
 *
 * @param key the subject of the task. With a new key, a new task starts immediately
 * @param pauseMs time between two runs
 * @param task only the first function for each key is used, so it must not depend on other values
 *   of a render
 */
export function useTask(
  key: unknown,
  revision: unknown,
  pauseMs: number,
  task: () => Promise<void>,
) {
  const stop = useMemo(() => new AbortController(), [key]);
  const runOnce = async (): Promise<void> => {
    while (document.hidden) {
      await new Promise((resolve) =>
        document.addEventListener('visibilitychange', resolve, { once: true }),
      );
    }
    if (!stop.signal.aborted) await task();
    await delay(systemTimers, pauseMs);
  };
  const rerun = useMemo(() => coalesced(runOnce), [key]);
  useEffect(() => () => stop.abort(), [key]);
  useEffect(() => void rerun(), [key, revision]);
  return { rerun, stop: stop.signal };
}

/**
 * Loads a route as a task of {@link useTask}. After an error, it tries again when the collector is
 * back. Without a path, it loads nothing.
 */
export function useLoad<T>(path: string | undefined, revision?: unknown, pauseMs = 0): Loaded<T> {
  const [state, setState] = useState<Omit<Loaded<T>, 'reload'>>({});
  const { rerun, stop } = useTask(path, revision, pauseMs, async (): Promise<void> => {
    if (path === undefined) return;
    const result: typeof state = await get<T>(path).then(
      (data) => ({ data }),
      (error: unknown) => ({ error }),
    );
    if (!stop.aborted) setState(({ data }) => ({ data, ...result }));
    // The collector still indexes new Events. It waits 5 seconds before it sends this error, so we
    // can ask again without a pause.
    if (result.error instanceof ApiError && result.error.code === 'catching-up') void rerun();
  });
  useEffect(() => {
    if (connection.value.live && state.error !== undefined) void rerun();
  }, [connection.value.live]);
  return { ...state, reload: rerun };
}

/** Says why something could not be loaded, and offers to try again. */
export function LoadError({ error, reload }: { error?: unknown; reload: () => unknown }) {
  if (error === undefined) return null;
  return (
    <p class="nothing" role="alert">
      {errorText(error)}{' '}
      <button class="text-btn" onClick={() => void reload()}>
        Try again
      </button>
    </p>
  );
}

/**
 * For work that a click starts. `run` starts it, unless the last work still runs. `alert` is a
 * paragraph that says why it failed.
 */
export function useAction() {
  const [{ isBusy = false, error }, setState] = useState<{
    readonly isBusy?: boolean;
    readonly error?: string;
  }>({});
  const run = (work: () => Promise<unknown>): void => {
    if (isBusy) return;
    setState({ isBusy: true });
    work().then(
      () => setState({}),
      (thrown: unknown) => setState({ error: errorText(thrown) }),
    );
  };
  return {
    run,
    isBusy,
    alert:
      error === undefined ? undefined : (
        <p class="note fail" role="alert">
          {error}
        </p>
      ),
  };
}

const COSTS_RELOAD_MS = 5000;

/**
 * Returns the costs that are known: `total`, and `each` by the key of a session or the number of a
 * turn.
 */
export function useCosts(by: 'session' | 'turn', query: string | undefined, revision: unknown) {
  const { data } = useLoad<UsageReport>(
    query && `usage?by=${by}&${query}&limit=1000`,
    revision,
    COSTS_RELOAD_MS,
  );
  const priced = data?.rows.filter(({ cost }) => cost.usd !== null);
  const each = new Map<number | undefined, Cost>(
    priced?.map(({ key, turn, cost }) => [by === 'turn' ? turn : Number(key), cost]),
  );
  return { each, total: data?.total.cost.usd === null ? undefined : data?.total.cost };
}
