import { formatDuration, type Turn } from '@aepkit/activity';
import type { VNode } from 'preact';

import type { Session } from '../api.js';
import { time } from '../format.js';
import { minute } from '../live.js';
import { useLoad } from '../load.js';
import { windowSize } from './virtual-list.js';

interface Data {
  readonly axis: readonly (readonly [time: number, x: number])[];
  readonly bars: number;
  readonly calls: readonly (readonly [bar: number, calls: number, failed: number])[];
  readonly waits: readonly (readonly [from: number, until: number | null])[];
}

interface OverviewProps {
  readonly session: Session;
  readonly turns: readonly Turn[];
  /** Time of the rows in sight. */
  readonly sight: readonly [from: number, to: number] | undefined;
  readonly onSeek: (time: number) => void;
  readonly onStep: (turns: number) => void;
}

const RELOAD_MS = 5000;
const PITCH = 4;
const HEIGHT = 24;
/** Width of the longest label of a turn, such as `Wed 13:02`, in pixels. */
const LABEL_PX = 76;

/** The whole session: calls as bars, failures below the line, waiting as blocks. The window shows which rows are in sight; drag it to move. */
export function Overview({ session, turns, sight, onSeek, onStep }: OverviewProps): VNode {
  const { data } = useLoad<Data>(`sessions/${session.key}/overview`, `${session.lastAt} ${session.state}`, RELOAD_MS);
  if (data === undefined || data.axis.length < 2) return <div class="overview" />;
  const { axis, bars, calls, waits } = data;
  const width = bars * PITCH;
  const at = (moment: number): number => placeOf(axis, moment) * width;
  const most = Math.max(4, ...calls.map(([, count]) => count));
  const ends = waits.map(([from, until]) => [at(from), Math.max(at(from) + 6, at(until ?? Infinity)), until === null] as const);
  const block = (open: boolean): string => ends.filter(([, , isOpen]) => isOpen === open).map(([from, to]) => `M${from.toFixed(1)} 43.5H${Math.min(width - 0.5, to).toFixed(1)}V52.5H${from.toFixed(1)}z`).join('');
  const labels: { readonly x: number; readonly turn: Turn }[] = [];
  for (const turn of [...turns].reverse()) {
    const x = placeOf(axis, turn.startedAt);
    if (Math.min(x - (labels.at(-1)?.x ?? -1), 1 - x) * windowSize.value.width >= LABEL_PX) labels.push({ x, turn });
  }
  const [from, to] = sight === undefined ? [0, 0] : [at(sight[0]), Math.max(at(sight[0]) + 8, at(sight[1]))];
  const seek = (event: PointerEvent): void => {
    const box = (event.currentTarget as Element).getBoundingClientRect();
    onSeek(timeAt(axis, (event.clientX - box.left) / box.width));
  };
  return (
    <div
      class="overview" role="slider" tabIndex={0} aria-label="Turn in sight" aria-valuemin={1} aria-valuemax={session.turns} aria-valuenow={turnAt(turns, sight?.[0])}
      aria-valuetext={`Turn ${turnAt(turns, sight?.[0])} of ${session.turns}, ${session.calls} calls, ${session.failedCalls} failed, waited ${formatDuration(session.waitedMs)} for you`}
      onPointerDown={(event) => { event.currentTarget.setPointerCapture(event.pointerId); seek(event); }}
      onPointerMove={(event) => event.currentTarget.hasPointerCapture(event.pointerId) && seek(event)}
      onKeyDown={(event) => {
        const step = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 }[event.key];
        if (step === undefined) return;
        event.preventDefault();
        onStep(step);
      }}
    >
      <svg class="ribbon" viewBox={`0 0 ${width} 68`} preserveAspectRatio="none" aria-hidden="true">
        {sight !== undefined && <rect class="window" x={from} y="0" width={to - from} height="68" />}
        <path class="base" d={`M0 52.5h${width}`} />
        <path class="turn" d={turns.map(({ startedAt }) => `M${at(startedAt).toFixed(1)} 0v52`).join('')} />
        <path class="new" d={calls.map(([bar, count]) => barPath(bar, Math.max(3, Math.round((count / most) * HEIGHT)))).join('')} />
        <path class="past" d={block(false)} />
        <path class="ask" d={block(true)} />
        <path class="bad" d={calls.filter(([, , failed]) => failed > 0).map(([bar]) => `M${bar * PITCH - 0.5} 58l4 4m0-4l-4 4`).join('')} />
        {sight !== undefined && <path class="grip" d={`M${from.toFixed(1)} 0v68`} />}
      </svg>
      {labels.map(({ x, turn }) => <time key={turn.number} style={{ left: `${x * 100}%` }} aria-hidden="true">{time(turn.startedAt, minute.value)}</time>)}
    </div>
  );
}

function barPath(bar: number, height: number): string {
  return `M${bar * PITCH} 52v-${height}h3v${height}z`;
}

/** Returns the number of the turn at a time. */
function turnAt(turns: readonly Turn[], moment = Infinity): number {
  return (turns.find(({ startedAt }) => startedAt <= moment) ?? turns.at(-1))?.number ?? 1;
}

function placeOf(axis: Data['axis'], moment: number): number {
  const next = axis.findIndex(([at]) => at > moment);
  if (next <= 0) return next === 0 ? 0 : 1;
  const [[from, start] = [0, 0], [to, end] = [1, 1]] = axis.slice(next - 1);
  return start + ((moment - from) / (to - from)) * (end - start);
}

function timeAt(axis: Data['axis'], x: number): number {
  const next = Math.max(1, axis.findIndex(([, at]) => at >= x));
  const [[from, start] = [0, 0], [to, end] = [1, 1]] = axis.slice(next - 1);
  return from + (Math.min(1, Math.max(0, (x - start) / Math.max(1e-9, end - start)))) * (to - from);
}
