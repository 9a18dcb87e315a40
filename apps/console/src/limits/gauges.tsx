// The figures that agents report: usage limits, context and cache.
import { NEARLY_FULL_PERCENT } from '@aepkit/activity';
import type { Limits, Session, SessionGauges } from '@aepkit/api';
import { delay, systemTimers } from '@aepkit/utils';
import { signal } from '@preact/signals';
import { useMemo } from 'preact/hooks';

import { api } from '../api.js';
import { minute, sessions } from '../live.js';
import { useTask } from '../load.js';

/** An agent reports its figures within this many milliseconds after the change of a session. */
const LATE_MS = 2000;

/** The latest figures. Undefined until they are loaded. */
export const limits = signal<Limits | undefined>(undefined);

/** Keeps {@link limits} up to date while a component is shown. */
export function useLimits(): void {
  const revision = useMemo(() => ({}), [sessions.value, minute.value]);
  useTask('limits', loadTwice, { revision });
}

async function loadTwice(): Promise<void> {
  await load();
  await delay(systemTimers, LATE_MS);
  await load();
}

/** After an error, the old figures stay. They say how old they are. */
async function load(): Promise<void> {
  limits.value = await api.call('GET /api/limits').catch(() => limits.peek());
}

/** Returns the figures of a session. */
export function findGauges({ agent, session }: Session): SessionGauges | undefined {
  return limits.value?.sessions.find((each) => each.session === session && each.agent === agent);
}

/** A bar beside a percentage. It is decoration: the number is always there as text. */
export function Gauge({ percent }: { percent: number }) {
  const usual = percent >= NEARLY_FULL_PERCENT ? 'dark' : 'grey';
  return (
    <span class="meter gauge">
      <i data-tone={percent === 100 ? 'failed' : usual} style={{ width: `${percent}%` }} />
    </span>
  );
}
