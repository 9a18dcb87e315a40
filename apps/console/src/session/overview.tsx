// The chart at the top of a session. Its axis shortens long pauses, so times are converted with
// `interpolate`.
import type { Session, Timeline, Turn } from '@aepkit/api';
import type { Signal } from '@preact/signals';
import type { TargetedPointerEvent } from 'preact';

import {
  bars,
  block,
  clamp,
  countCalls,
  crosses,
  type Span,
  STEP,
  trackPointer,
} from '../drawing.js';
import { formatDuration, formatTime } from '../format.js';
import { minute } from '../live.js';
import { useLoad } from '../load.js';
import { windowSize } from './virtual-list.js';

interface OverviewProps {
  readonly session: Session;
  readonly turns: readonly Turn[];
  /** Times of the first and the last row that are visible in the open tab. */
  readonly visibleSpan: Signal<Span | undefined>;
  /** Number of the turn in view. */
  readonly turn: number | undefined;
  readonly onSeek: (time: number) => void;
  readonly onStep: (turns: number) => void;
}

const RELOAD_MS = 5000;
const HEIGHT = 24;
/** Smallest widths, in the units of the SVG. */
const MIN_WAIT_WIDTH = 6;
const MIN_WINDOW_WIDTH = 8;
/** Width of the longest label of a turn, such as `Wed 13:02`, in pixels. */
const LABEL_PX = 76;
/** Width of a usual label of a wait, such as `12 min`. */
const WAIT_LABEL_PX = 40;
/** A bar needs at least this many calls for the full height. */
const FULL_BAR_CALLS = 4;
const TURNS_BY_KEY: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
};

/**
 * The whole session: calls as bars, failures below the line, waiting as blocks. A rectangle, the
 * window, marks the rows in view. Drag it to scroll.
 */
export function Overview({ session, turns, turn = 1, visibleSpan, onSeek, onStep }: OverviewProps) {
  const { data } = useLoad(
    'GET /api/sessions/{sessionId}/overview',
    { sessionId: session.sessionId },
    { revision: `${session.lastAt} ${session.state}`, pauseMs: RELOAD_MS },
  );
  if (data === undefined || data.axis.length < 2) return <div class="overview sheet" />;

  const { axis, calls, waits } = data;
  const width = data.bars * STEP;
  const toX = (moment: number): number => interpolate(axis, moment) * width;
  const scale = HEIGHT / Math.max(FULL_BAR_CALLS, ...calls.map(countCalls));
  const waitsPath = ({ isOpen }: { isOpen: boolean }): string => {
    const chosen = waits.filter(([_from, until]) => (until === null) === isOpen);
    const blocks = chosen.map(([from, until]) => {
      const start = Math.min(toX(from), width - MIN_WAIT_WIDTH);
      const end = Math.max(toX(from) + MIN_WAIT_WIDTH, toX(until ?? Infinity));
      return block(start, end, 9);
    });
    return blocks.join('');
  };

  const totals = `${session.calls ?? '…'} calls, ${session.failedCalls ?? '…'} failed, waited ${formatDuration(session.waitedMs)} for you`;

  const seek = (event: TargetedPointerEvent<Element>): void => {
    const timeByPlace = axis.map(([moment, x]) => [x, moment] as const);
    onSeek(interpolate(timeByPlace, trackPointer(event)));
  };
  const step = (event: KeyboardEvent): void => {
    const count = TURNS_BY_KEY[event.key];
    if (count === undefined) return;
    event.preventDefault();
    onStep(count);
  };
  return (
    <div
      class="overview sheet"
      role="slider"
      tabIndex={0}
      aria-label="Turn in view"
      aria-valuemin={1}
      aria-valuemax={session.turns}
      aria-valuenow={turn}
      aria-valuetext={`Turn ${turn} of ${session.turns}, ${totals}`}
      onKeyDown={step}
      onPointerDown={seek}
      onPointerMove={(event) => {
        if (event.currentTarget.hasPointerCapture(event.pointerId)) seek(event);
      }}
    >
      <svg
        class="ribbon"
        height="72"
        viewBox={`0 -44 ${width} 72`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        <path class="base" d={`M0 .5h${width}`} />
        <path
          data-tone="pale"
          d={turns.map(({ startedAt }) => `M${toX(startedAt)} 0v-44`).join('')}
        />
        <ViewportMarker visibleSpan={visibleSpan} toX={toX} width={width} />
        <path data-tone="dark" d={bars(calls, scale)} />
        <path data-tone="waited" d={waitsPath({ isOpen: false })} />
        <path data-tone="asks" d={waitsPath({ isOpen: true })} />
        <path class="crosses" d={crosses(calls)} />
      </svg>
      <TurnTimes turns={turns} axis={axis} />
      <WaitTimes timeline={data} />
      <p class="key axis line" aria-hidden="true">
        <i data-tone="dark" /> calls <b class="fail">×</b> failed <i data-tone="waited" /> waited
        for you <span class="push">Long pauses are shortened</span>
      </p>
    </div>
  );
}

interface ViewportMarkerProps extends Pick<OverviewProps, 'visibleSpan'> {
  readonly toX: (time: number) => number;
  readonly width: number;
}

/** Only this part is drawn again while a person scrolls. */
function ViewportMarker({ visibleSpan, toX, width }: ViewportMarkerProps) {
  if (visibleSpan.value === undefined) return null;
  const [left = 0, right = 0] = visibleSpan.value.map(toX);
  return (
    <rect
      class="window"
      x={Math.min(left, width - MIN_WINDOW_WIDTH)}
      y="-46"
      width={Math.max(MIN_WINDOW_WIDTH, right - left)}
      height="55"
    />
  );
}

/** The axis shortens waits, so each one says how long it was, if its block has room. */
function WaitTimes({ timeline: { axis, waits } }: { timeline: Timeline }) {
  return waits.map(([from, until]) => {
    if (until === null) return null;
    const x = interpolate(axis, from);
    if ((interpolate(axis, until) - x) * windowSize.value.width < WAIT_LABEL_PX) return null;
    return (
      <span class="wait axis" style={{ left: `${x * 100}%` }} aria-hidden="true">
        {formatDuration(until - from)}
      </span>
    );
  });
}

/**
 * Labels that show when turns started. A label is left out if it is too close to the previous label
 * or to the right edge.
 */
function TurnTimes({ turns, axis }: { turns: readonly Turn[]; axis: Timeline['axis'] }) {
  let lastX = -1;
  return turns.toReversed().map(({ number, startedAt }) => {
    const x = interpolate(axis, startedAt);
    if (Math.min(x - lastX, 1 - x) * windowSize.value.width < LABEL_PX) return null;
    lastX = x;
    return (
      <time key={number} class="axis" style={{ left: `${x * 100}%` }} aria-hidden="true">
        {formatTime(startedAt, minute.value)}
      </time>
    );
  });
}

/** Returns the turn at a time. `turns` has the latest one first. */
export function turnAt(turns: readonly Turn[], moment = Infinity): Turn | undefined {
  return turns.find(({ startedAt }) => startedAt <= moment) ?? turns.at(-1);
}

/**
 * Returns the y for an x on the lines between points, which are sorted by x. Beyond them, it is the
 * y of the nearest point.
 */
function interpolate(points: readonly (readonly [x: number, y: number])[], x: number): number {
  const lastBefore = points.findLastIndex(([at]) => at <= x);
  const before = Math.max(0, lastBefore);
  const [x1 = 0, y1 = 0] = points[before] ?? [];
  const [x2, y2] = points[before + 1] ?? [x1, y1];
  return x1 === x2 ? y1 : y1 + clamp((x - x1) / (x2 - x1), 0, 1) * (y2 - y1);
}
