// The counts of the view "Find": by value in the sidebar (facets), and by time in a chart. Both
// narrow the search.
import type { HitCounts } from '@aepkit/api';
import { useState } from 'preact/hooks';

import { bars, clamp, Meter, type Span, STEP, trackPointer } from '../drawing.js';
import { formatTime, HOUR_MS, MINUTE_MS, visible } from '../format.js';
import { agentName, now } from '../live.js';
import { address, setQuery } from '../route.js';
import { type Condition, ENDS, PLACES, toApiQuery } from './conditions.js';
import type { Tally } from './search.js';

const MAX_VALUES = 6;

/** Counts by value. A click on a value makes it a condition, another click removes it. */
export function Facets({ counts }: { counts: HitCounts }) {
  const { place, sessionId, agent, tool, outcome } = counts.by;
  return (
    <aside class="facets stack" aria-label="Narrow down">
      <Facet
        title="Found in"
        name="place"
        tally={place}
        label={(key) => `${PLACES[key as keyof typeof PLACES]}s`}
      />
      <Facet
        title="Session"
        name="session"
        tally={sessionId}
        label={(key) => sessionName(counts.sessions, key)}
      />
      <Facet title="Agent" name="agent" tally={agent} label={agentName} />
      <Facet title="Tool" name="tool" tally={tool} label={(name) => name} />
      <Facet
        title="Outcome"
        name="outcome"
        tally={sumByEnd(outcome)}
        label={(key) => ENDS[key] ?? key}
      />
    </aside>
  );
}

/** Returns the name of a session. If another one has the same name, adds the start time. */
function sessionName(sessions: HitCounts['sessions'], id: string): string {
  const session = sessions[id];
  if (session === undefined) return `Session ${id}`;
  const isOnly = Object.values(sessions).filter(({ name }) => name === session.name).length === 1;
  return isOnly ? session.name : `${session.name}, ${formatTime(session.startedAt, now.value)}`;
}

/** Adds up outcomes that mean the same, such as `completed` of a call and `finished` of a turn. */
function sumByEnd(tally: Tally): Tally {
  // A key of `ENDS` lists such outcomes, with commas between them.
  const sums: Record<string, number> = {};
  for (const end of Object.keys(ENDS)) {
    const count = end.split(',').reduce((sum, outcome) => sum + (tally[outcome] ?? 0), 0);
    if (count > 0) sums[end] = count;
  }
  return sums;
}

function Facet({
  title,
  name,
  tally,
  label,
}: {
  title: string;
  name: Condition;
  tally: Tally;
  label: (key: string) => string;
}) {
  const rows = Object.entries(tally)
    .sort((a, b) => b[1] - a[1])
    .slice(0, MAX_VALUES);
  const chosen = address.value.searchParams.get(name);
  const most = rows[0]?.[1] ?? 0;
  const toggle = (key: string): void => setQuery({ [name]: key === chosen ? null : key });
  if (rows.length === 0) return null;
  return (
    <section>
      <h2 class="note">{title}</h2>
      <ul>
        {rows.map(([key, count]) => (
          <li key={key}>
            <button
              class={key === chosen ? 'link strong' : 'link'}
              aria-pressed={key === chosen}
              onClick={() => toggle(key)}
            >
              <span class="line">
                <span class="cut">{visible(label(key))}</span>
                <span class="num push">{count.toLocaleString('en')}</span>
              </span>
              <Meter part={count / most} tone={key === chosen ? 'dark' : 'grey'} />
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}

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
export function Histogram({ counts }: { counts: HitCounts }) {
  const [drag, setDrag] = useState<Span>();
  const asked = toApiQuery(address.value.search, now.value);
  const times = Object.entries(counts.by.time).map(([at, count]) => [Number(at), count] as const);
  const last = asked.until ?? now.value;
  const first = asked.since ?? Math.min(last - HOUR_MS, ...times.map(([at]) => at));
  const [from, until] = roundSpan(first, last);
  // A place in the chart is a part of its width, from 0 to 1.
  const timeAt = (part: number): number => Math.round(from + part * (until - from));
  const labelAt = (part: number): string => formatTime(timeAt(part), now.value);

  const buckets = new Map<number, number>();
  for (const [at, count] of times) {
    const step = clamp(Math.floor(((at - from) / (until - from)) * BARS), 0, BARS - 1);
    buckets.set(step, (buckets.get(step) ?? 0) + count);
  }

  const [left = 0, right = 0] = drag?.toSorted((a, b) => a - b) ?? [];
  const endDrag = (): void => {
    setDrag(undefined);
    if (right - left >= MIN_DRAG) {
      setQuery({ time: null, since: timeAt(left), until: timeAt(right) });
    }
  };
  return (
    <div class="histogram box">
      <svg
        class="ribbon"
        height="34"
        viewBox={`0 -32 ${WIDTH} 34`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`Found from ${labelAt(0)} to ${labelAt(1)}`}
        onPointerDown={(event) => setDrag([trackPointer(event), trackPointer(event)])}
        onPointerMove={(event) => {
          if (drag) setDrag([drag[0], trackPointer(event)]);
        }}
        onPointerUp={endDrag}
        onPointerCancel={() => setDrag(undefined)}
      >
        {drag && (
          <rect
            class="window"
            x={left * WIDTH}
            y="-32"
            width={(right - left) * WIDTH}
            height="34"
          />
        )}
        <path class="base" d={`M0 .5h${WIDTH}`} />
        <path data-tone="dark" d={bars([...buckets], HEIGHT / Math.max(1, ...buckets.values()))} />
      </svg>
      <ol class="axis even" aria-hidden="true">
        {Array.from({ length: LABELS }, (_, index) => (
          <li class={index % 2 === 1 ? 'desktop' : undefined}>{labelAt(index / LABELS)}</li>
        ))}
      </ol>
    </div>
  );
}

/** Widens a span of time, so that its labels are at round times. */
function roundSpan(first: number, last: number): Span {
  // One step is spare, because the start is rounded down by up to a step.
  const minStepMinutes = (last - first) / (LABELS - 1) / MINUTE_MS;
  const wholeDays = Math.ceil(minStepMinutes / DAY_MINUTES) * DAY_MINUTES;
  const stepMinutes = LABEL_MINUTES.find((minutes) => minutes >= minStepMinutes) ?? wholeDays;
  const step = stepMinutes * MINUTE_MS;

  const midnight = new Date(first).setHours(0, 0, 0, 0);
  const from = first - ((first - midnight) % step);
  return [from, from + LABELS * step];
}
