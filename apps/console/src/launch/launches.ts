// Tracks the launches from this page. Each is polled until it settles, even if its dialog closes.
import type { Launch } from '@aepkit/api';
import { delay, systemTimers } from '@aepkit/utils';
import { signal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';

import { loadLaunchOptions } from '../data/launch.js';
import { api, asErrorResponse } from '../data/source.js';
import { useLatest } from '../lib/hooks.js';
import { randomId } from '../lib/utils.js';
import { useAction } from '../ui/action.js';

const POLL_INTERVAL_MS = 500;
/** Outlasts the collector's own ten-minute timeout. */
const MAX_POLLS = 1500;
const LOST_MESSAGE =
  'aepkit lost track of this agent. Check the Now page before starting it again.';
const LOST_STATUS = { state: 'failed', message: LOST_MESSAGE, attachCommand: null } as const;

export const launches = signal<ReadonlyMap<string, Launch>>(new Map());

function isInProgress(launch: Launch | undefined): boolean {
  return launch?.state === 'starting' || launch?.state === 'waiting';
}

export function forgetLaunch(id: string): void {
  launches.value = new Map([...launches.value].filter(([each]) => each !== id));
}

function storeLaunch(launch: Launch): void {
  launches.value = new Map(launches.value).set(launch.id, launch);
}

/** Polls a launch until it settles or is forgotten. Never rejects. */
export async function pollLaunch(initial: Launch): Promise<void> {
  const { id } = initial;
  const lostLaunch: Launch = { ...initial, ...LOST_STATUS };
  let launch = initial;
  storeLaunch(launch);
  for (let polls = 1; isInProgress(launch); polls += 1) {
    await delay(systemTimers, POLL_INTERVAL_MS);
    const latest = await api
      .call('GET /api/launches/{id}', { id })
      .catch((error: unknown) => (asErrorResponse(error)?.status === 404 ? lostLaunch : undefined));
    if (!launches.peek().has(id)) return;
    launch = latest ?? launch;
    if (polls >= MAX_POLLS && isInProgress(launch)) launch = lostLaunch;
    storeLaunch(launch);
  }
  await loadLaunchOptions();
}

export type LaunchControls = ReturnType<typeof useLaunch>;

/** Manages a dialog's launch. `onStarted` is only called if the dialog is still open. */
export function useLaunch(onStarted: (sessionId: number) => void) {
  const { run, isBusy, alert } = useAction();
  const [id, setId] = useState('');
  const launch = launches.value.get(id);
  const attempt = useRef({ id: '', input: '' });

  const latest = useLatest({ launch, onStarted });
  const sessionId = launch?.state === 'started' ? launch.sessionId : null;
  useEffect(() => {
    if (sessionId !== null) latest.current.onStarted(sessionId);
  }, [sessionId, latest]);
  // When the dialog closes, only hand the launch over to a banner if it's still in progress.
  useEffect(
    () => () => {
      if (!isInProgress(latest.current.launch)) forgetLaunch(attempt.current.id);
    },
    [latest],
  );

  /**
   * Reuses the id for the same input, so retrying after a lost response can't start a second agent.
   */
  const start = (body: object, post: (id: string) => Promise<Launch>): void =>
    run(async () => {
      const input = JSON.stringify(body);
      if (input !== attempt.current.input || launch?.state === 'failed') {
        forgetLaunch(id);
        attempt.current = { id: randomId(), input };
      }
      void pollLaunch(await post(attempt.current.id));
      setId(attempt.current.id);
    });
  return { start, launch, isBusy: isBusy || isInProgress(launch), alert };
}
