import { formatCount } from '@aepkit/activity';
import { signal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';

import type { Session } from './api.js';
import { now, sessions } from './live.js';
import { useLoad } from './load.js';
import { seen } from './since.js';

/** Calls per minute of the last hour: `[minute, calls, failed]`, by session. */
interface Hour {
  readonly from: number;
  readonly minutes: Readonly<Record<string, readonly (readonly [minute: number, calls: number, failed: number])[]>>;
}

const hour = signal<Hour>({ from: Date.now(), minutes: {} });
const MINUTE_MS = 60_000;
const RELOAD_MS = 15_000;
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
  const most = Math.max(6, ...buckets.map(([, calls]) => calls));
  const bar = ([minute, calls]: readonly [number, number, number]): string => {
    const height = Math.max(2, Math.round((calls / most) * HEIGHT));
    return `M${minute * 4} 26v-${height}h3v${height}z`;
  };
  const placeOf = (time: number): number => Math.min(236, Math.max(0, (time - from) / MINUTE_MS) * 4);
  const asked = session.state === 'asks-you' ? placeOf(session.since) : undefined;
  const looked = (((seen.value?.seenAt ?? 0) - from) / MINUTE_MS) * 4;
  const failed = buckets.filter(([, , failures]) => failures > 0);
  // Crosses of neighbouring minutes would overlap.
  const crosses = new Set([...failed.map(([minute]) => minute * 4), ...(session.state === 'failed' ? [placeOf(session.since)] : [])].map((x) => x - (x % 8)));
  const calls = buckets.reduce((total, [, each]) => total + each, 0);
  const label = `Last hour: ${formatCount(calls, 'call')}${failed.length === 0 ? '' : ', some failed'}${asked === undefined ? '' : ', waits for you'}`;
  return (
    <svg class="ribbon" width="240" height="36" viewBox="0 0 240 36" role="img" aria-label={label}>
      <path class="base" d="M0 26.5h240" />
      <path class="old" d={buckets.filter(([minute]) => minute * 4 < looked).map(bar).join('')} />
      <path class="new" d={buckets.filter(([minute]) => minute * 4 >= looked).map(bar).join('')} />
      {looked > 0 && <path class="base" d={`M${Math.round(looked) + 0.5} 4v23`} />}
      {session.state === 'working' && now.value - session.lastAt < MINUTE_MS && <path class="now" d="M236 26v-10h3v10z" />}
      {session.state === 'working' && session.doing !== null && <path class="now" d={`M${placeOf(session.doing.startedAt)} 26v-5H239v5z`} />}
      {asked !== undefined && <path class="ask" d={`M${asked + 0.5} 17.5H239.5V26.5H${asked + 0.5}z`} />}
      <path class="bad" d={[...crosses].map((x) => `M${x + 1.5} 30l4 4m0-4l-4 4`).join('')} />
    </svg>
  );
}
