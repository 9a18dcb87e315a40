import type { VNode } from 'preact';

import { Meter, type Tone } from '../drawing.js';
import { date, isSameDay, visible, weekday } from '../format.js';
import { minute } from '../live.js';

interface ColumnsProps<Day> {
  readonly days: readonly Day[];
  /** Returns the parts of the bar of a day, from the bottom up. */
  readonly partsOf: (day: Day) => readonly (readonly [tone: Tone, value: number])[];
  /** Returns the sum of a day in words. */
  readonly format: (sum: number) => string;
}

/** More columns than this leave no room for a value and a name on each. */
const MAX_LABELS = 10;

/** A bar per day. The same numbers are in the table of the panel. */
export function Columns<Day extends { readonly since: number }>({ days, partsOf, format }: ColumnsProps<Day>): VNode {
  const sumOf = (day: Day): number => partsOf(day).reduce((sum, [, value]) => sum + value, 0);
  const most = Math.max(...days.map(sumOf));
  const isDense = days.length > MAX_LABELS;
  return (
    <ol class="cols even" aria-hidden="true">
      {days.map((day, index) => {
        const name = dayName(day.since, minute.value, days.length);
        const sum = sumOf(day) === 0 ? '–' : format(sumOf(day));
        return (
          <li key={day.since} title={`${name}: ${sum}`}>
            <span class="num">{!isDense && sum}</span>
            <div class="column">{partsOf(day).map(([tone, value]) => value > 0 && <i data-tone={tone} style={{ height: `${(100 * value) / most}%` }} />)}</div>
            <span class="axis">{(!isDense || (days.length - 1 - index) % 5 === 0) && name}</span>
          </li>
        );
      })}
    </ol>
  );
}

interface Line {
  readonly key: string;
  readonly value: string;
  readonly note: string;
  readonly size: number;
}

/** A bar per tool. */
export function Lines({ lines, tone }: { readonly lines: readonly Line[]; readonly tone: Tone }): VNode {
  const most = Math.max(...lines.map(({ size }) => size));
  return (
    <ol class="lines">
      {lines.map(({ key, value, note, size }) => (
        <li key={key} class="cells">
          <span class="mono cut" title={key}>{key}</span>
          <Meter part={size / most} tone={tone} />
          <span class="num">{value}</span>
          <small class="num wide">{note}</small>
        </li>
      ))}
    </ol>
  );
}

/** Names a tone of a chart. */
export function Legend({ tone, name }: { readonly tone: Tone; readonly name: string }): VNode {
  return <span class="line"><i class="legend" data-tone={tone} /><span class="cut">{visible(name)}</span></span>;
}

/** Returns the name of a day on an axis with `days` days. */
function dayName(since: number, now: number, days: number): string {
  if (isSameDay(since, now)) return 'today';
  return (days > 7 ? date : weekday)(since);
}
