// Hooks that load a route and keep it fresh.
import type { Routes } from '@aepkit/model/api';
import type { Input, Output } from '@aepkit/model/api/client';
import { coalesced, delay, systemTimers } from '@aepkit/utils';
import { useEffect, useMemo, useState } from 'preact/hooks';

import { useLatest } from '../lib/hooks.js';
import { connection } from './live.js';
import { api, asErrorResponse } from './source.js';

/** The state of a load. The previous data is kept after an error and while a new input loads. */
export interface Loaded<T> {
  readonly data?: T | undefined;
  readonly error?: unknown;
  /** Whether `data` belongs to an earlier input. */
  readonly isStale: boolean;
  /** Never rejects. */
  readonly reload: () => Promise<void>;
}

interface RefreshOptions {
  /** Changing this value triggers a reload. Changes during a load are coalesced into one. */
  readonly revision?: unknown;
  /** The minimum interval between loads. */
  readonly throttleMs?: number;
}

/** Loads a route while the tab is visible. Pass an undefined input to skip loading. */
export function useLoad<Name extends keyof Routes>(
  name: Name,
  input: Input<Name> | undefined,
  refresh?: RefreshOptions,
): Loaded<Output<Name>> {
  const key = input && JSON.stringify([name, input]);
  return useResource(key, () => api.call(name, (input ?? {}) as Input<Name>), refresh);
}

/**
 * Like {@link useLoad}, but with a custom loader.
 *
 * @param key identifies the data that `load` returns. Pass undefined to skip loading
 */
export function useResource<T>(
  key: string | undefined,
  load: () => Promise<T>,
  { revision, throttleMs = 0 }: RefreshOptions = {},
): Loaded<T> {
  const [state, setState] = useState<{ data?: T; error?: unknown; key?: string }>({});
  const latestLoad = useLatest(load);

  const loader = useMemo(() => {
    const controller = new AbortController();
    const isActive = (): boolean => !controller.signal.aborted;
    const run: () => Promise<void> = coalesced(async () => {
      await untilVisible();
      if (key === undefined || !isActive()) return;
      try {
        const data = await latestLoad.current();
        if (isActive()) setState({ data, key });
      } catch (error) {
        if (isActive()) setState((previous) => ({ ...previous, error }));
        // The monitor waits 5 seconds before it sends this error, so a retry needs no backoff.
        if (asErrorResponse(error)?.code === 'catching-up') void run();
      }
      await delay(systemTimers, throttleMs);
    });
    return { run, controller };
  }, [key, throttleMs, latestLoad]);

  useEffect(() => () => loader.controller.abort(), [loader]);
  useEffect(() => void loader.run(), [loader, revision]);

  const isLive = connection.value.live;
  const hasFailed = useLatest(state.error !== undefined);
  useEffect(() => {
    if (isLive && hasFailed.current) void loader.run();
  }, [isLive, hasFailed, loader]);

  return { data: state.data, error: state.error, isStale: state.key !== key, reload: loader.run };
}

async function untilVisible(): Promise<void> {
  while (document.hidden) {
    await new Promise((resolve) => {
      document.addEventListener('visibilitychange', resolve, { once: true });
    });
  }
}
