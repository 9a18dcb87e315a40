// Hooks that load a route and keep it fresh.
import type { Routes } from '@aepkit/api';
import type { Input, Output } from '@aepkit/api/client';
import { coalesced, delay, systemTimers } from '@aepkit/utils';
import { useEffect, useMemo, useState } from 'preact/hooks';

import { useLatest } from '../ui/hooks.js';
import { connection } from './live.js';
import { api, asErrorResponse } from './source.js';

/** The data of a route. After an error, and while a new input loads, the previous data stays. */
export interface Loaded<T> {
  readonly data?: T | undefined;
  readonly error?: unknown;
  /** Whether `data` belongs to an earlier input. */
  readonly isStale: boolean;
  /** Never rejects. */
  readonly reload: () => Promise<void>;
}

/** When to load again. */
interface Refresh {
  /** Any value. A change triggers a reload, and all changes during a load trigger one more. */
  readonly revision?: unknown;
  /** Minimum time between two loads. Default: none. */
  readonly pauseMs?: number;
}

/** Loads a route while the tab is visible. With an undefined input, it loads nothing. */
export function useLoad<Name extends keyof Routes>(
  name: Name,
  input: Input<Name> | undefined,
  refresh?: Refresh,
): Loaded<Output<Name>> {
  const key = input && JSON.stringify([name, input]);
  return useResource(key, () => api.call(name, (input ?? {}) as Input<Name>), refresh);
}

/**
 * Like {@link useLoad}, for data that takes several requests.
 *
 * @param key identifies what `load` returns. Undefined loads nothing
 */
export function useResource<T>(
  key: string | undefined,
  load: () => Promise<T>,
  { revision, pauseMs = 0 }: Refresh = {},
): Loaded<T> {
  const [state, setState] = useState<{ data?: T; error?: unknown; key?: string }>({});
  const latestLoad = useLatest(load);

  const job = useMemo(() => {
    const stop = new AbortController();
    const isWanted = (): boolean => !stop.signal.aborted;
    const run: () => Promise<void> = coalesced(async () => {
      await untilVisible();
      if (key === undefined || !isWanted()) return;
      try {
        const data = await latestLoad.current();
        if (isWanted()) setState({ data, key });
      } catch (error) {
        if (isWanted()) setState((previous) => ({ ...previous, error }));
        // The collector waits 5 seconds before it sends this error, so a retry needs no backoff.
        if (asErrorResponse(error)?.code === 'catching-up') void run();
      }
      await delay(systemTimers, pauseMs);
    });
    return { run, stop };
  }, [key, pauseMs, latestLoad]);

  useEffect(() => () => job.stop.abort(), [job]);
  useEffect(() => void job.run(), [job, revision]);

  const isLive = connection.value.live;
  const hasFailed = useLatest(state.error !== undefined);
  useEffect(() => {
    if (isLive && hasFailed.current) void job.run();
  }, [isLive, hasFailed, job]);

  return { data: state.data, error: state.error, isStale: state.key !== key, reload: job.run };
}

async function untilVisible(): Promise<void> {
  while (document.hidden) {
    await new Promise((resolve) => {
      document.addEventListener('visibilitychange', resolve, { once: true });
    });
  }
}
