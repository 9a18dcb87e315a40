import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';

import { visible } from '../format.js';
import { type Loaded, LoadError } from '../load.js';

/** A table with the numbers of a chart. */
export interface TableData {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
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
    <section class={`panel ${name}`} aria-labelledby={`q-${name}`}>
      <header>
        <h2 id={`q-${name}`}>{title}</h2>
        {shown?.table !== undefined && <button type="button" class="say" aria-pressed={asTable} onClick={() => setAsTable(!asTable)}>{asTable ? 'Chart' : 'Table'}</button>}
      </header>
      <LoadError {...loaded} />
      {shown !== undefined && (
        <>
          <p class="answer">{shown.answer}</p>
          {shown.note !== undefined && <p class="sub">{shown.note}</p>}
          {asTable && shown.table !== undefined ? <Table {...shown.table} title={title} /> : shown.chart}
        </>
      )}
    </section>
  );
}

/** A table of numbers. The first column names the row. */
export function Table({ head, rows, title }: TableData & { readonly title: string }): VNode {
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label={title}>
      <table>
        <caption class="sr">{title}</caption>
        <thead><tr>{head.map((cell) => <th key={cell} scope="col">{cell}</th>)}</tr></thead>
        <tbody>{rows.map(([first = '', ...cells], index) => <tr key={index}><th scope="row">{visible(first)}</th>{cells.map((cell, at) => <td key={at}>{cell}</td>)}</tr>)}</tbody>
      </table>
    </div>
  );
}
