import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';

import { visible } from '../format.js';
import { type Loaded, LoadError } from '../load.js';

/** A table with the numbers of a chart. */
export interface TableData {
  readonly head: readonly string[];
  readonly rows: readonly (readonly (VNode | string | number)[])[];
}

interface PanelProps<T> {
  /** Question that the panel answers. */
  readonly title: string;
  readonly name: string;
  readonly loaded: Loaded<T>;
  /** Returns the answer, a sentence about it, the chart and its numbers. */
  readonly show: (data: T) => { readonly answer: string; readonly note?: ComponentChildren; readonly chart?: ComponentChildren; readonly table?: TableData };
}

/** A question with its answer as a sentence, a chart, and the same numbers as a table. If it cannot be loaded, the others stay. */
export function Panel<T>({ title, name, loaded, show }: PanelProps<T>): VNode {
  const [asTable, setAsTable] = useState(false);
  const shown = loaded.data === undefined || loaded.error !== undefined ? undefined : show(loaded.data);
  return (
    <section class={`panel box stack ${name}`} aria-label={title}>
      <header>
        <div class="line">
          <h2>{title}</h2>
          {shown?.table !== undefined && <button class="say push" onClick={() => setAsTable(!asTable)}>{asTable ? 'Chart' : 'Table'}</button>}
        </div>
        <p class="large">{shown?.answer}</p>
        <p class="note wrap apart">{shown?.note}</p>
      </header>
      <LoadError {...loaded} />
      {asTable && shown?.table !== undefined ? <div class="scroll" tabIndex={0} role="group" aria-label="Table"><Table {...shown.table} /></div> : shown?.chart}
    </section>
  );
}

/** A table of numbers. The first column names the row. */
export function Table({ head, rows }: TableData): VNode {
  const cellOf = (cell: VNode | string | number = ''): VNode | string => (typeof cell === 'object' ? cell : visible(cell.toLocaleString('en')));
  return (
    <table>
      <thead class="quiet"><tr>{head.map((cell, index) => <th key={cell} scope="col" class={index === 0 ? 'cut' : 'num'}>{cellOf(cell)}</th>)}</tr></thead>
      <tbody>{rows.map(([first, ...cells]) => <tr><th scope="row" class="cut">{cellOf(first)}</th>{cells.map((cell) => <td>{cellOf(cell)}</td>)}</tr>)}</tbody>
    </table>
  );
}
