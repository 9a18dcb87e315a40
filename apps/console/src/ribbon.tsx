// A ribbon is the small chart beside a session in a list.
import { formatCount } from '@aepkit/activity';
import { signal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';

import type { Session } from './api.js';
import { bars, block, clamp, crosses, STEP } from './drawing.js';
import { MINUTE_MS } from './format.js';
import { now, sessions } from './live.js';
import { useLoad } from './load.js';
import type { Hour } from './schemas/index.js';
import { seen } from './since.js';

const hour = signal<Hour>({ from: Date.now(), minutes: {} });
const RELOAD_MS = 15_000;
const WIDTH = 60 * STEP;
const HEIGHT = 18;

/** Loads the last hour for the ribbons of a view: after the sessions, and again while they change. */
export function useHour(): void {
  const { data } = useLoad<Hour>(sessions.value.size === 0 ? undefined : 'hour', sessions.value, RELOAD_MS);
  useEffect(() => void (hour.value = data ?? hour.value), [data]);
}

/** The last hour of a session: calls as bars, failures as crosses below the line, waiting as a solid block. */
export function Ribbon({ session }: { readonly session: Session }): VNode {
  const { from, minutes } = hour.value;
  const buckets = minutes[session.key] ?? [];
  const { state, since, lastAt, doing } = session;
  const scale = HEIGHT / Math.max(6, ...buckets.map(([, calls]) => calls));
  const minuteOf = (time: number): number => clamp(Math.round((time - from) / MINUTE_MS), 0, 59);
  const untilNow = (time: number, height: number): string => block(minuteOf(time) * STEP, WIDTH - 1, height);
  const seenMinute = minuteOf(seen.value?.seenAt ?? 0);
  const failures = crosses(state === 'failed' ? [...buckets, [minuteOf(since), 0, 1]] : buckets);
  const calls = buckets.reduce((total, [, each]) => total + each, 0);
  const label = `Last hour: ${formatCount(calls, 'call')}${failures === '' ? '' : ', with failures'}${state === 'asks-you' ? ', waits for you' : ''}`;
  return (
    <svg class="ribbon wide" viewBox={`0 -26 ${WIDTH} 36`} role="img" aria-label={label}>
      <path class="base" d={`M0 .5h${WIDTH}`} />
      {seenMinute > 0 && <path class="base" d={`M${seenMinute * STEP - 0.5} 0v-22`} />}
      <path data-tone="grey" d={bars(buckets.filter(([step]) => step < seenMinute), scale)} />
      <path data-tone="dark" d={bars(buckets.filter(([step]) => step >= seenMinute), scale)} />
      {state === 'working' && now.value - lastAt < MINUTE_MS && <path data-tone="live" d={untilNow(now.value, 10)} />}
      {state === 'working' && doing !== null && <path data-tone="live" d={untilNow(doing.startedAt, 5)} />}
      {state === 'asks-you' && <path data-tone="asks" d={untilNow(since, 9)} />}
      <path class="crosses" d={failures} />
    </svg>
  );
}
