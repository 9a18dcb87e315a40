// The parts of the view "Trends": a panel, and the table and charts in it.
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';

import { Meter, type Tone } from '../drawing.js';
import { formatDate, formatWeekday, isSameDay, visible } from '../format.js';
import { minute } from '../live.js';
import { type Loaded, LoadError } from '../load.js';

/** The content of a panel. The table has the numbers of the chart. */
export interface PanelContent {
  readonly headline: string;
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
  const { data, error } = loaded;
  const shown: Partial<PanelContent> = data === undefined || error !== undefined ? {} : show(data);
  return (
    <section class={`panel box stack ${name}`} aria-label={title}>
      <header>
        <div class="line">
          <h2>{title}</h2>
          {shown.table && (
            <button class="text-btn push" onClick={() => setAsTable(!asTable)}>
              {asTable ? 'Chart' : 'Table'}
            </button>
          )}
        </div>
        <p class="large">{shown.headline}</p>
        <p class="note wrap apart">{shown.note}</p>
      </header>
      <LoadError {...loaded} />
      {asTable && shown.table ? (
        <div class="scroll" tabIndex={0} role="group" aria-label="Table">
          {shown.table}
        </div>
      ) : (
        shown.chart
      )}
    </section>
  );
}

type Cell = VNode | string | number | null;

/** A table of numbers. The first column names the row. */
export function Table({ head, rows }: { head: readonly string[]; rows: readonly Cell[][] }) {
  const formatCell = (cell: Cell = ''): Cell =>
    typeof cell === 'object' ? cell : visible(cell.toLocaleString('en'));
  return (
    <table>
      <thead class="quiet">
        <tr>
          {head.map((cell, index) => (
            <th scope="col" class={index === 0 ? 'cut' : 'num'}>
              {formatCell(cell)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(([first, ...cells]) => (
          <tr>
            <th scope="row" class="cut">
              {formatCell(first)}
            </th>
            {cells.map((cell) => (
              <td>{formatCell(cell)}</td>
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
  readonly toParts: (day: Day) => readonly (readonly [tone: Tone, value: number])[];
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
export function Columns<Day extends { since?: number | undefined }>({
  days,
  toParts,
  format,
}: ColumnsProps<Day>) {
  const addUp = (day: Day): number => toParts(day).reduce((sum, [_tone, value]) => sum + value, 0);
  const most = Math.max(...days.map(addUp));
  // In more than a week, the names of days would repeat.
  const formatDay = days.length > 7 ? formatDate : formatWeekday;
  const isDense = days.length > MAX_LABELS;
  return (
    <ol class="cols even" aria-hidden="true">
      {days.map((day, index) => {
        const { since = 0 } = day;
        const name = isSameDay(since, minute.value) ? 'today' : formatDay(since);
        const hasName = !isDense || (days.length - 1 - index) % 5 === 0;
        const sum = addUp(day) === 0 ? '–' : format(addUp(day));
        const parts = toParts(day).filter(([_tone, value]) => value > 0);
        return (
          <li key={since} title={`${name}: ${sum}`}>
            <span class="num">{!isDense && sum}</span>
            <div class="column">
              {parts.map(([tone, value]) => (
                <i data-tone={tone} style={{ height: `${(100 * value) / most}%` }} />
              ))}
            </div>
            <span class="axis">{hasName && name}</span>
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
