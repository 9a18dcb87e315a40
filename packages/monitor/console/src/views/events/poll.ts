// Refusals and connections don't grow the log, so the change stream doesn't announce them.
import type { IgnoredTotal } from '@aepkit/model/api';
import { computed } from '@preact/signals';
import { useRef } from 'preact/hooks';

import { now } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { preferences } from '../../data/preferences.js';
import { asErrorResponse } from '../../data/source.js';
import { useHeld } from '../../lib/hooks.js';
import { IS_DEMO } from '../../lib/route.js';

const POLL_INTERVAL_MS = 2000;
const tick = computed(() => Math.floor(now.value / POLL_INTERVAL_MS));

/** Polls a route that covers all senders, and gives up if this browser may not read it. */
export function usePoll<Name extends 'GET /api/ignored' | 'GET /api/connections'>(
  name: Name,
  isPaused: boolean,
) {
  const isDenied = useRef(IS_DEMO);
  const revision = useHeld(tick.value, isPaused);
  const input = isDenied.current ? undefined : ({} as Parameters<typeof useLoad<Name>>[1]);
  const { data, error } = useLoad(name, input, { revision });
  isDenied.current ||= asErrorResponse(error)?.status === 403;
  return data;
}

/** Returns what the monitor hasn't stored, most recent first, since the list was cleared. */
export function useRefusals(isPaused = false): readonly IgnoredTotal[] {
  const totals = usePoll('GET /api/ignored', isPaused)?.ignored ?? [];
  return totals.filter(({ at }) => at > preferences.value.refusalsClearedAt);
}
