// The parts of the view "Trends": a panel, and the table and charts in it.
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';

import { Meter, type Tone } from '../drawing.js';
import { formatDate, formatWeekday, isSameDay, visible } from '../format.js';
import { minute } from '../live.js';
import { type Loaded, LoadError } from '../load.js';

/** The content of a panel. The table has the numbers of the chart. */
export interface PanelContent {
  readonly answer: string;
  readonly note?: ComponentChildren;
  readonly chart?: ComponentChildren;
  readonly table?: ComponentChildren;
}

/**
 * A question with its answer. `show` turns the loaded data into the content, and `name` is a CSS
 * class. If one panel fails, the others stay.
 */
export function Panel<T>({
  title,
  name,
  loaded,
  show,
}: {
  title: string;
  name: string;
  loaded: Loaded<T>;
  show: (data: T) => PanelContent;
}) {
  const [asTable, setAsTable] = useState(false);
  const shown =
    loaded.data === undefined || loaded.error !== undefined ? undefined : show(loaded.data);
  return (
    <section class={`panel box stack ${name}`} aria-label={title}>
      <header>
        <div class="line">
          <h2>{title}</h2>
          {shown?.table && (
            <button class="text-btn push" onClick={() => setAsTable(!asTable)}>
              {asTable ? 'Chart' : 'Table'}
            </button>
          )}
        </div>
        <p class="large">{shown?.answer}</p>
        <p class="note wrap apart">{shown?.note}</p>
      </header>
      <LoadError {...loaded} />
      {asTable && shown?.table ? (
        <div class="scroll" tabIndex={0} role="group" aria-label="Table">
          {shown.table}
        </div>
      ) : (
        shown?.chart
      )}
    </section>
  );
}

type Cell = VNode | string | number | null;

/** A table of numbers. The first column names the row. */
export function Table({ head, rows }: { head: readonly string[]; rows: readonly Cell[][] }) {
  const cellOf = (cell: Cell = ''): Cell =>
    typeof cell === 'object' ? cell : visible(cell.toLocaleString('en'));
  return (
    <table>
      <thead class="quiet">
        <tr>
          {head.map((cell, index) => (
            <th scope="col" class={index === 0 ? 'cut' : 'num'}>
              {cellOf(cell)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(([first, ...cells]) => (
          <tr>
            <th scope="row" class="cut">
              {cellOf(first)}
            </th>
            {cells.map((cell) => (
              <td>{cellOf(cell)}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

interface ColumnsProps<Day> {
  readonly days: readonly Day[];
  /** Returns the parts of the bar of a day, from the bottom up. */
  readonly partsOf: (day: Day) => readonly (readonly [tone: Tone, value: number])[];
  /** Returns the sum of a day in words. */
  readonly format: (sum: number) => string;
}

/**
 * More columns than this leave no room to label each one. The sums are then hidden, and only every
 * fifth day shows its date.
 */
const MAX_LABELS = 10;
const MAX_TOOLS = 6;

/** A bar per day. The same numbers are in the table of the panel. */
export function Columns<Day extends { since: number }>({
  days,
  partsOf,
  format,
}: ColumnsProps<Day>) {
  const sumOf = (day: Day): number => partsOf(day).reduce((sum, [, value]) => sum + value, 0);
  const most = Math.max(...days.map(sumOf));
  // In more than a week, the names of days would repeat.
  const formatDay = days.length > 7 ? formatDate : formatWeekday;
  const isDense = days.length > MAX_LABELS;
  return (
    <ol class="cols even" aria-hidden="true">
      {days.map((day, index) => {
        const name = isSameDay(day.since, minute.value) ? 'today' : formatDay(day.since);
        const sum = sumOf(day) === 0 ? '–' : format(sumOf(day));
        const parts = partsOf(day).filter(([, value]) => value > 0);
        return (
          <li key={day.since} title={`${name}: ${sum}`}>
            <span class="num">{!isDense && sum}</span>
            <div class="column">
              {parts.map(([tone, value]) => (
                <i data-tone={tone} style={{ height: `${(100 * value) / most}%` }} />
              ))}
            </div>
            <span class="axis">{(!isDense || (days.length - 1 - index) % 5 === 0) && name}</span>
          </li>
        );
      })}
    </ol>
  );
}

/**
 * A bar for each of the first tools. `size` decides its length, `value` and `note` are beside it.
 */
export function ToolBars({
  tools,
  tone,
}: {
  tools: { key: string; size: number; value: string; note: string }[];
  tone: Tone;
}) {
  const lines = tools.slice(0, MAX_TOOLS);
  const most = Math.max(...lines.map(({ size }) => size));
  return (
    <ol class="lines">
      {lines.map(({ key, value, note, size }) => (
        <li key={key} class="cells">
          <span class="mono cut" title={visible(key)}>
            {visible(key)}
          </span>
          <Meter part={size / most} tone={tone} />
          <span class="num">{value}</span>
          <small class="num desktop">{note}</small>
        </li>
      ))}
    </ol>
  );
}

/** Names a tone of a chart. */
export function Legend({ tone, name }: { tone: Tone; name: string }) {
  return (
    <span class="line">
      <i class="legend" data-tone={tone} />
      <span class="cut">{visible(name)}</span>
    </span>
  );
}
