import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { time } from '../format.js';
import { now } from '../live.js';
import { address, go } from '../route.js';
import { apiQuery, withCondition } from './conditions.js';
import type { Counts } from './search.js';

const WIDTH = 1000;
const BARS = 168;
const HEIGHT = 28;
const LABELS = 8;
const MINUTE_MS = 60_000;
const DAY_MINUTES = 1440;
/** Minutes between two labels. Longer steps are whole days. */
const STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 180, 240, 360, 480, 720];

/** When it was found. Drag over it to narrow the time. */
export function Histogram({ counts }: { readonly counts: Counts }): VNode {
  const [drag, setDrag] = useState<readonly [from: number, to: number]>();
  const asked = apiQuery(address.value.search, now.value);
  const times = Object.entries(counts.by.time).map(([at, count]) => [Number(at), count] as const);
  const last = Number(asked.get('until') ?? now.value);
  const [from, until] = roundSpan(Number(asked.get('since') ?? Math.min(last - 3_600_000, ...times.map(([at]) => at))), last);
  const bars = new Map<number, number>();
  for (const [at, count] of times) {
    const bar = Math.min(BARS - 1, Math.max(0, Math.floor(((at - from) / (until - from)) * BARS)));
    bars.set(bar, (bars.get(bar) ?? 0) + count);
  }
  const most = Math.max(1, ...bars.values());
  const step = WIDTH / BARS;
  const placeOf = (event: PointerEvent): number => {
    const { left, width } = (event.currentTarget as Element).getBoundingClientRect();
    return Math.min(1, Math.max(0, (event.clientX - left) / width));
  };
  const choose = (): void => {
    if (drag === undefined) return;
    setDrag(undefined);
    const [start, end] = [Math.min(...drag), Math.max(...drag)];
    if (end - start < 0.005) return;
    const at = (part: number): string => String(Math.round(from + part * (until - from)));
    go(withCondition(address.value, { time: null, since: at(start), until: at(end) }));
  };
  return (
    <div class="when">
      <svg
        class="ribbon" viewBox={`0 0 ${WIDTH} 34`} preserveAspectRatio="none" role="img" aria-label={`Found from ${time(from, now.value)} to ${time(until, now.value)}`}
        onPointerDown={(event) => { event.currentTarget.setPointerCapture(event.pointerId); setDrag([placeOf(event), placeOf(event)]); }}
        onPointerMove={(event) => drag !== undefined && setDrag([drag[0], placeOf(event)])}
        onPointerUp={choose}
      >
        {drag !== undefined && <rect class="window" x={Math.min(...drag) * WIDTH} y="0" width={Math.abs(drag[1] - drag[0]) * WIDTH} height="34" />}
        <path class="base" d={`M0 32.5h${WIDTH}`} />
        <path class="new" d={[...bars].map(([bar, count]) => barPath(bar * step, step - 1, Math.max(2, Math.round((count / most) * HEIGHT)))).join('')} />
      </svg>
      <ol class="days" aria-hidden="true">{Array.from({ length: LABELS }, (_, part) => <li key={part}>{time(from + (part / LABELS) * (until - from), now.value)}</li>)}</ol>
    </div>
  );
}

/** Widens a span of time, so that its labels are at round times. */
function roundSpan(first: number, last: number): readonly [from: number, until: number] {
  const least = (last - first) / (LABELS - 1) / MINUTE_MS;
  const step = (STEPS.find((minutes) => minutes >= least) ?? Math.ceil(least / DAY_MINUTES) * DAY_MINUTES) * MINUTE_MS;
  const from = first - ((first - new Date(first).setHours(0, 0, 0, 0)) % step);
  return [from, from + LABELS * step];
}

function barPath(x: number, width: number, height: number): string {
  return `M${x.toFixed(1)} 32v-${height}h${width.toFixed(1)}v${height}z`;
}
