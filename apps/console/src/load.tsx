// Preact hooks that load data from the collector, and run the work that a click starts.
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';

import { ApiError, errorText, get } from './api.js';
import { connection } from './live.js';
import type { UsageReport } from './schemas/index.js';

/** Answer of a route. After an error, `data` is the previous answer. */
export interface Loaded<T> {
  readonly data?: T | undefined;
  readonly error?: unknown;
  /** Loads it again. Never rejects. */
  readonly reload: () => Promise<void>;
}

/**
 * Loads a route, and again when `revision` changes or the collector is back. All changes during a request cause one further request.
 * A hidden page loads nothing.
 *
 * @param path undefined loads nothing
 * @param pauseMs time between an answer and the next request
 */
export function useLoad<T>(path: string | undefined, revision?: unknown, pauseMs = 0): Loaded<T> {
  const [state, setState] = useState<Omit<Loaded<T>, 'reload'>>({});
  const reload = useRef<() => Promise<void>>(undefined);
  const { live } = connection.value;
  useEffect(() => {
    if (path === undefined) return;
    const load = { isCurrent: true, isRunning: false, isDue: false };
    reload.current = async () => {
      load.isDue = true;
      if (load.isRunning) return;
      load.isRunning = true;
      while (load.isDue && load.isCurrent && !document.hidden) {
        load.isDue = false;
        const result = await get<T>(path).then((data) => ({ data }), (error: unknown) => ({ error }));
        setState((known) => (load.isCurrent ? { data: known.data, ...result } : known));
        // The collector has waited for seconds before this response, so the next request does not come too soon.
        if ('error' in result && result.error instanceof ApiError && result.error.code === 'catching-up') load.isDue = true;
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
      load.isRunning = false;
    };
    const resume = (): void => {
      if (load.isDue) void reload.current?.();
    };
    document.addEventListener('visibilitychange', resume);
    return () => {
      load.isCurrent = false;
      document.removeEventListener('visibilitychange', resume);
    };
  }, [path]);
  useEffect(() => void reload.current?.(), [path, revision]);
  useEffect(() => {
    if (live && state.error !== undefined) void reload.current?.();
  }, [live]);
  return { ...state, reload: async () => reload.current?.() };
}

/** Says why something could not be loaded, and offers to try again. */
export function LoadError({ error, reload }: { readonly error?: unknown; readonly reload: () => unknown }): VNode | null {
  if (error === undefined) return null;
  return <p class="nothing" role="alert">{errorText(error)} <button class="say" onClick={() => void reload()}>Try again</button></p>;
}

/** Work that a click starts. */
export interface Action {
  /** Starts the work, unless the last one still runs. */
  readonly run: (work: () => Promise<unknown>) => void;
  readonly isBusy: boolean;
  /** Says why the last work failed. */
  readonly alert: VNode | undefined;
}

/** Returns an {@link Action}. */
export function useAction(): Action {
  const [{ isBusy = false, error }, setState] = useState<{ readonly isBusy?: boolean; readonly error?: string }>({});
  const run: Action['run'] = (work) => {
    if (isBusy) return;
    setState({ isBusy: true });
    work().then(() => setState({}), (thrown: unknown) => setState({ error: errorText(thrown) }));
  };
  return { run, isBusy, alert: error === undefined ? undefined : <p class="note fail" role="alert">{error}</p> };
}

const COSTS_RELOAD_MS = 5000;

/** Returns costs in US dollars, by the key of a session or the number of a turn. The collector estimates them at list prices. */
export function useCosts(by: 'session' | 'turn', query: string | undefined, revision: unknown): ReadonlyMap<number | undefined, number> {
  const { data } = useLoad<UsageReport>(query && `usage?by=${by}&${query}&limit=1000`, revision, COSTS_RELOAD_MS);
  return new Map(data?.rows.flatMap(({ key, turn, cost: { usd } }) => (usd === null ? [] : [[by === 'turn' ? turn : Number(key), usd] as const])));
}
