import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { bars, clamp, pointerFraction, STEP } from '../drawing.js';
import { MINUTE_MS, time } from '../format.js';
import { now } from '../live.js';
import { address, setQuery } from '../route.js';
import { apiQuery } from './conditions.js';
import type { Counts } from './search.js';

const BARS = 168;
const WIDTH = BARS * STEP;
const HEIGHT = 28;
const LABELS = 8;
/** A drag over less than this part of the width is a click. */
const MIN_DRAG = 0.005;
const DAY_MINUTES = 1440;
/** Minutes between two labels. Longer steps are whole days. */
const LABEL_MINUTES = [1, 2, 5, 10, 15, 30, 60, 120, 180, 240, 360, 480, 720];

/** Chart of search hits over time. Drag over it to narrow the time. */
export function Histogram({ counts }: { readonly counts: Counts }): VNode {
  const [drag, setDrag] = useState<readonly [from: number, to: number]>();
  const asked = apiQuery(address.value.search, now.value);
  const times = Object.entries(counts.by.time).map(([at, count]) => [Number(at), count] as const);
  const last = Number(asked.get('until') ?? now.value);
  const [from, until] = roundSpan(Number(asked.get('since') ?? Math.min(last - 3_600_000, ...times.map(([at]) => at))), last);
  const buckets = new Map<number, number>();
  for (const [at, count] of times) {
    const step = clamp(Math.floor(((at - from) / (until - from)) * BARS), 0, BARS - 1);
    buckets.set(step, (buckets.get(step) ?? 0) + count);
  }
  const choose = (): void => {
    if (drag === undefined) return;
    setDrag(undefined);
    const [start, end] = [Math.min(...drag), Math.max(...drag)];
    if (end - start < MIN_DRAG) return;
    const at = (part: number): string => String(Math.round(from + part * (until - from)));
    setQuery({ time: null, since: at(start), until: at(end) });
  };
  return (
    <div class="when box">
      <svg
        class="ribbon" height="34" viewBox={`0 -32 ${WIDTH} 34`} preserveAspectRatio="none" role="img" aria-label={`Found from ${time(from, now.value)} to ${time(until, now.value)}`}
        onPointerDown={(event) => { event.currentTarget.setPointerCapture(event.pointerId); setDrag([pointerFraction(event), pointerFraction(event)]); }}
        onPointerMove={(event) => drag !== undefined && setDrag([drag[0], pointerFraction(event)])}
        onPointerUp={choose} onPointerCancel={() => setDrag(undefined)}
      >
        {drag !== undefined && <rect class="window" x={Math.min(...drag) * WIDTH} y="-32" width={Math.abs(drag[1] - drag[0]) * WIDTH} height="34" />}
        <path class="base" d={`M0 .5h${WIDTH}`} />
        <path data-tone="dark" d={bars([...buckets], HEIGHT / Math.max(1, ...buckets.values()))} />
      </svg>
      <ol class="axis even" aria-hidden="true">
        {Array.from({ length: LABELS }, (_, part) => <li key={part} class={part % 2 === 1 ? 'wide' : undefined}>{time(from + (part / LABELS) * (until - from), now.value)}</li>)}
      </ol>
    </div>
  );
}

/** Widens a span of time, so that its labels are at round times. */
function roundSpan(first: number, last: number): readonly [from: number, until: number] {
  const least = (last - first) / (LABELS - 1) / MINUTE_MS;
  const step = (LABEL_MINUTES.find((minutes) => minutes >= least) ?? Math.ceil(least / DAY_MINUTES) * DAY_MINUTES) * MINUTE_MS;
  const from = first - ((first - new Date(first).setHours(0, 0, 0, 0)) % step);
  return [from, from + LABELS * step];
}
