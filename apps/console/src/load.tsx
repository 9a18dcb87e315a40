// Preact hooks that load data from the collector, and run the work that a click starts.
import type { Cost, PeriodParameters, Routes } from '@aepkit/api';
import type { Input, Output } from '@aepkit/api/client';
import { coalesced, delay, systemTimers } from '@aepkit/utils';
import { useEffect, useMemo, useState } from 'preact/hooks';

import { api, asErrorResponse, errorText } from './api.js';
import { connection } from './live.js';

/** Data of a route. After an error, and while new input loads, `data` is the previous data. */
export interface Loaded<T> {
  readonly data?: T | undefined;
  readonly error?: unknown;
  /** Loads it again. Never rejects. */
  readonly reload: () => Promise<void>;
}

/** Says when a task runs again. */
interface Repetition {
  /** Any value. If it changes, the task runs again. All changes during a run cause one more. */
  readonly revision?: unknown;
  /** Time between two runs. Default: none. */
  readonly pauseMs?: number;
}

/**
 * Runs a task as soon as the page is shown. Returns `rerun`, which asks for another run, and
 * `stop`, a signal that aborts when `subject` changes or the component is removed.
 *
 * @param subject with a new subject, a new task starts immediately
 * @param task only the first function for each subject is used, so it must not depend on other
 *   values of a render
 */
export function useTask(
  subject: unknown,
  task: () => Promise<void>,
  { revision, pauseMs = 0 }: Repetition,
) {
  const stop = useMemo(() => new AbortController(), [subject]);
  const runOnce = async (): Promise<void> => {
    await untilShown();
    if (!stop.signal.aborted) await task();
    await delay(systemTimers, pauseMs);
  };
  const rerun = useMemo(() => coalesced(runOnce), [subject]);

  useEffect(() => () => stop.abort(), [subject]);
  useEffect(() => void rerun(), [subject, revision]);
  return { rerun, stop: stop.signal };
}

async function untilShown(): Promise<void> {
  while (document.hidden) {
    await new Promise((resolve) => {
      document.addEventListener('visibilitychange', resolve, { once: true });
    });
  }
}

/**
 * Loads a route as a task of {@link useTask}. After an error, it tries again when the collector is
 * back. If the input is undefined, it loads nothing.
 */
export function useLoad<Name extends keyof Routes>(
  name: Name,
  input: Input<Name> | undefined,
  repetition: Repetition = {},
): Loaded<Output<Name>> {
  const [state, setState] = useState<Omit<Loaded<Output<Name>>, 'reload'>>({});
  const load = async (): Promise<void> => {
    if (input === undefined) return;
    try {
      const data = await api.call(name, input);
      if (!stop.aborted) setState({ data });
    } catch (error) {
      if (!stop.aborted) setState(({ data }) => ({ data, error }));
      // The collector still indexes new Events. It waits 5 seconds before it sends this error, so
      // we can ask again without a pause.
      if (asErrorResponse(error)?.code === 'catching-up') void rerun();
    }
  };
  const { rerun, stop } = useTask(JSON.stringify([name, input]), load, repetition);

  useEffect(() => {
    if (connection.value.live && state.error !== undefined) void rerun();
  }, [connection.value.live]);
  return { ...state, reload: rerun };
}

/** Loads an Event of a session. Without an id, it loads nothing. */
export function useEvent(sessionId: number, id: string | null | undefined) {
  const input = typeof id === 'string' ? { sessionId, id } : undefined;
  return useLoad('GET /api/sessions/{sessionId}/events/{id}', input);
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
  const [state, setState] = useState<{ isBusy: boolean; error?: string }>({ isBusy: false });

  const run = (work: () => Promise<unknown>): void => {
    if (state.isBusy) return;
    setState({ isBusy: true });
    work().then(
      () => setState({ isBusy: false }),
      (error: unknown) => setState({ isBusy: false, error: errorText(error) }),
    );
  };

  const alert = state.error !== undefined && (
    <p class="note fail" role="alert">
      {state.error}
    </p>
  );
  return { run, isBusy: state.isBusy, alert };
}

const COSTS_RELOAD_MS = 5000;

/**
 * Returns the costs that are known: `total`, and `each` by session id or by the number of a turn.
 * Without a period, it loads nothing.
 */
export function useCosts(
  by: 'session' | 'turn',
  period: PeriodParameters | undefined,
  revision: unknown,
) {
  const input = period && { by, ...period, limit: 1000 };
  const { data } = useLoad('GET /api/usage', input, { revision, pauseMs: COSTS_RELOAD_MS });

  const each = new Map<number | undefined, Cost>();
  for (const { key, turn, cost } of data?.rows ?? []) {
    if (cost.usd !== null) each.set(by === 'turn' ? turn : Number(key), cost);
  }
  const total = data?.total.cost;
  return { each, total: total?.usd === null ? undefined : total };
}
