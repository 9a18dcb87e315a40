// A minimap of the whole session. Long pauses are compressed, so the time axis isn't linear.
import type { Session, Timeline, Turn } from '@aepkit/api';
import type { Signal } from '@preact/signals';
import type { TargetedPointerEvent } from 'preact';

import { minute } from '../../../data/live.js';
import { useLoad } from '../../../data/load.js';
import { formatCalls, formatDuration, formatWhen } from '../../../lib/format.js';
import { isPhone } from '../../../lib/hooks.js';
import { clamp } from '../../../lib/utils.js';

export type Span = readonly [from: number, to: number];

const RELOAD_MS = 5000;
/** These sizes are in SVG user units. */
const VIEW = { top: -52, height: 72 };
const MARKER = { top: -32, bottom: 12 };
const BAR_WIDTH = 4;
const BAR_HEIGHT = 26;
const MIN_SPAN_WIDTH = 6;
const WAIT_HEIGHT = 10;
const FAILURE_HEIGHT = 8;
/** The minimum number of calls for a full-height bar, so that a quiet session doesn't look busy. */
const FULL_BAR_CALLS = 4;
const TURNS_BY_KEY = new Map([
  ['ArrowLeft', -1],
  ['ArrowDown', -1],
  ['ArrowRight', 1],
  ['ArrowUp', 1],
]);
const LEGEND = { calls: 'Tool calls', failures: 'Failed', waits: 'Waiting on you' };

interface StripProps {
  readonly session: Session;
  readonly turns: readonly Turn[];
  /** The times of the first and last row in view. */
  readonly visibleSpan: Signal<Span | undefined>;
  readonly turn: number;
  readonly onSeek: (time: number) => void;
  readonly onStep: (turns: number) => void;
}

/** Draws calls as bars, failures below the axis and waits as blocks. Dragging scrolls the list. */
export function Strip({ session, turns, turn, visibleSpan, onSeek, onStep }: StripProps) {
  const { data } = useLoad(
    'GET /api/sessions/{sessionId}/overview',
    { sessionId: session.sessionId },
    { revision: `${session.lastAt} ${session.state}`, throttleMs: RELOAD_MS },
  );
  if (data === undefined || data.axis.length < 2) return <div class="strip" />;

  const { axis, calls, waits } = data;
  const width = data.bars * BAR_WIDTH;
  const toX = (time: number): number => interpolate(axis, time) * width;
  const toBlock = ([from, to]: Span, top: number, bottom: number): string => {
    const left = Math.min(toX(from), width - MIN_SPAN_WIDTH);
    return `M${left} ${top}H${Math.max(left + MIN_SPAN_WIDTH, toX(to))}V${bottom}H${left}z`;
  };
  const toBar = (index: number, height: number): string =>
    `M${index * BAR_WIDTH} 0v${-height}h${BAR_WIDTH - 1}V0z`;
  const scale = BAR_HEIGHT / Math.max(FULL_BAR_CALLS, ...calls.map(([, count]) => count));
  const waitPath = (spans: typeof waits): string =>
    spans.map(([from, until]) => toBlock([from, until ?? Infinity], -WAIT_HEIGHT, 0)).join('');

  const seek = ({ currentTarget, clientX, pointerId }: TargetedPointerEvent<Element>): void => {
    currentTarget.setPointerCapture(pointerId);
    const rect = currentTarget.getBoundingClientRect();
    const timeByX = axis.map(([time, x]) => [x, time] as const);
    onSeek(interpolate(timeByX, (clientX - rect.left) / rect.width));
  };
  const step = (event: KeyboardEvent): void => {
    const count = TURNS_BY_KEY.get(event.key);
    if (count === undefined) return;
    event.preventDefault();
    onStep(count);
  };
  return (
    <div
      class="strip"
      role="slider"
      tabIndex={0}
      aria-label="Turn"
      aria-valuemin={1}
      aria-valuemax={session.turns}
      aria-valuenow={turn}
      aria-valuetext={`Turn ${turn} of ${session.turns}. In total: ${formatCalls(session)}, ${formatDuration(session.waitedMs)} waiting on you`}
      onKeyDown={step}
      onPointerDown={seek}
      onPointerMove={(event) => {
        if (event.currentTarget.hasPointerCapture(event.pointerId)) seek(event);
      }}
    >
      <svg
        viewBox={`0 ${VIEW.top} ${width} ${VIEW.height}`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        <path
          class="axis"
          d={`M0 .5h${width}${turns.map(({ startedAt }) => `M${toX(startedAt)} 0v${VIEW.top}`).join('')}`}
        />
        <Marker
          visibleSpan={visibleSpan}
          draw={(span) => toBlock(span, MARKER.top, MARKER.bottom)}
        />
        <path class="waits" d={waitPath(waits.filter(([, until]) => until !== null))} />
        <path class="waiting" d={waitPath(waits.filter(([, until]) => until === null))} />
        <path
          class="calls"
          d={calls.map(([index, count]) => toBar(index, Math.max(2, count * scale))).join('')}
        />
        <path
          class="failures"
          d={calls
            .map(([index, , failed]) => (failed > 0 ? toBar(index, -FAILURE_HEIGHT) : ''))
            .join('')}
        />
      </svg>
      <TurnTimes turns={turns} axis={axis} />
      <p class="legend" aria-hidden="true">
        {Object.entries(LEGEND).map(([name, label]) => (
          <>
            <svg viewBox="0 0 8 8">
              <rect class={name} width="8" height="8" rx="2" />
            </svg>
            {label}
          </>
        ))}
        <span class="end not-phone">Long pauses are shortened</span>
      </p>
    </div>
  );
}

/** Isolated so that scrolling the list only re-renders the marker. */
function Marker(props: Pick<StripProps, 'visibleSpan'> & { draw: (span: Span) => string }) {
  const span = props.visibleSpan.value;
  return span ? <path class="window" d={props.draw(span)} /> : null;
}

/** Labels the start of each turn, skipping any that would overlap a neighbor or the edge. */
function TurnTimes({ turns, axis }: { turns: readonly Turn[]; axis: Timeline['axis'] }) {
  const minGap = isPhone.value ? 0.2 : 0.12;
  let lastX = -1;
  return turns.toReversed().map(({ number, startedAt }) => {
    const x = interpolate(axis, startedAt);
    if (Math.min(x - lastX, 1 - x) < minGap) return null;
    lastX = x;
    return (
      <time key={number} style={{ left: `${x * 100}%` }} aria-hidden="true">
        {formatWhen(startedAt, minute.value)}
      </time>
    );
  });
}

/** Returns the turn that was current at a given time. `turns` must be sorted newest first. */
export function turnAt(turns: readonly Turn[], time: number): Turn | undefined {
  return turns.find(({ startedAt }) => startedAt <= time) ?? turns.at(-1);
}

/** Interpolates linearly between points sorted by x, clamping at both ends. */
function interpolate(points: readonly (readonly [x: number, y: number])[], x: number): number {
  const lastBefore = points.findLastIndex(([at]) => at <= x);
  const before = Math.max(0, lastBefore);
  const [x1 = 0, y1 = 0] = points[before] ?? [];
  const [x2, y2] = points[before + 1] ?? [x1, y1];
  return x1 === x2 ? y1 : y1 + clamp((x - x1) / (x2 - x1), 0, 1) * (y2 - y1);
}
