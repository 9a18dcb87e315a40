import { formatDuration, type Turn } from '@aepkit/activity';
import type { VNode } from 'preact';

import type { Session } from '../api.js';
import { bars, block, clamp, crosses, pointerFraction, STEP } from '../drawing.js';
import { time } from '../format.js';
import { minute } from '../live.js';
import { useLoad } from '../load.js';
import type { Timeline } from '../schemas/index.js';
import { windowSize } from './virtual-list.js';

interface OverviewProps {
  readonly session: Session;
  readonly turns: readonly Turn[];
  /** Time of the rows in sight. */
  readonly sight: readonly [from: number, to: number] | undefined;
  readonly onSeek: (time: number) => void;
  readonly onStep: (turns: number) => void;
}

const RELOAD_MS = 5000;
const HEIGHT = 24;
/** Width of the longest label of a turn, such as `Wed 13:02`, in pixels. */
const LABEL_PX = 76;

/** The whole session: calls as bars, failures below the line, waiting as blocks. The window shows which rows are in sight; drag it to move. */
export function Overview({ session, turns, sight, onSeek, onStep }: OverviewProps): VNode {
  const { data } = useLoad<Timeline>(`sessions/${session.key}/overview`, `${session.lastAt} ${session.state}`, RELOAD_MS);
  if (data === undefined || data.axis.length < 2) return <div class="overview sheet" />;
  const { axis, calls, waits } = data;
  const width = data.bars * STEP;
  const at = (moment: number): number => interpolate(axis, moment) * width;
  const scale = HEIGHT / Math.max(4, ...calls.map(([, count]) => count));
  const waitPath = ([from, until]: Timeline['waits'][number]): string => block(Math.min(at(from), width - 6), Math.max(at(from) + 6, at(until ?? Infinity)), 9);
  const labels: { readonly x: number; readonly turn: Turn }[] = [];
  for (const turn of [...turns].reverse()) {
    const x = interpolate(axis, turn.startedAt);
    if (Math.min(x - (labels.at(-1)?.x ?? -1), 1 - x) * windowSize.value.width >= LABEL_PX) labels.push({ x, turn });
  }
  const [from, to] = sight === undefined ? [0, 0] : [at(sight[0]), Math.max(at(sight[0]) + 8, at(sight[1]))];
  const inSight = turnAt(turns, sight?.[0])?.number ?? 1;
  const seek = (event: PointerEvent): void => onSeek(interpolate(axis.map(([moment, x]) => [x, moment]), pointerFraction(event)));
  return (
    <div
      class="overview sheet" role="slider" tabIndex={0} aria-label="Turn in sight" aria-valuemin={1} aria-valuemax={session.turns} aria-valuenow={inSight}
      aria-valuetext={`Turn ${inSight} of ${session.turns}, ${session.calls} calls, ${session.failedCalls} failed, waited ${formatDuration(session.waitedMs)} for you`}
      onPointerDown={(event) => { event.currentTarget.setPointerCapture(event.pointerId); seek(event); }}
      onPointerMove={(event) => event.currentTarget.hasPointerCapture(event.pointerId) && seek(event)}
      onKeyDown={(event) => {
        const step = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 }[event.key];
        if (step === undefined) return;
        event.preventDefault();
        onStep(step);
      }}
    >
      <svg class="ribbon" height="68" viewBox={`0 -52 ${width} 68`} preserveAspectRatio="none" aria-hidden="true">
        <path class="base" d={`M0 .5h${width}`} />
        <path data-tone="pale" d={turns.map(({ startedAt }) => `M${at(startedAt)} 0v-52`).join('')} />
        {sight !== undefined && <rect class="window" x={Math.min(from, width - 8)} y="-54" width={to - from} height="72" />}
        <path data-tone="dark" d={bars(calls, scale)} />
        <path data-tone="waited" d={waits.filter(([, until]) => until !== null).map(waitPath).join('')} />
        <path data-tone="asks" d={waits.filter(([, until]) => until === null).map(waitPath).join('')} />
        <path class="crosses" d={crosses(calls)} />
      </svg>
      {labels.map(({ x, turn }) => <time key={turn.number} class="axis" style={{ left: `${x * 100}%` }} aria-hidden="true">{time(turn.startedAt, minute.value)}</time>)}
    </div>
  );
}

/** Returns the turn at a time. `turns` has the latest one first. */
export function turnAt(turns: readonly Turn[], moment = Infinity): Turn | undefined {
  return turns.find(({ startedAt }) => startedAt <= moment) ?? turns.at(-1);
}

/** Returns the y for an x on the lines between points, which are sorted by x. Beyond them, it is the y of the nearest point. */
function interpolate(points: readonly (readonly [x: number, y: number])[], x: number): number {
  const before = Math.max(0, points.findLastIndex(([at]) => at <= x));
  const [x1 = 0, y1 = 0] = points[before] ?? [];
  const [x2, y2] = points[before + 1] ?? [x1, y1];
  return x1 === x2 ? y1 : y1 + clamp((x - x1) / (x2 - x1), 0, 1) * (y2 - y1);
}
