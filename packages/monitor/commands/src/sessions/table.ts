// Tables that fit the terminal. Cells are colored last, so escape codes don't count as width.
import { clip, paint, stringWidth } from '@aepkit/commands';

import type { MonitorContext } from '../context.js';

const GAP = '  ';

/** A column is omitted if all of its cells are empty. */
export interface Column<Row> {
  readonly heading: string;
  /** Returns text that is safe to print, on one line. */
  readonly text: (row: Row) => string;
  readonly paint?: (text: string, row: Row) => string;
  readonly alignRight?: true;
  readonly maxWidth?: number;
}

/** A step in narrowing a table: truncate a column to this width, or drop it if that's 0. */
export type Squeeze = readonly [heading: string, width: number];

/** Returns the terminal's width, or Infinity for piped output. */
export function terminalWidth(context: MonitorContext): number {
  return context.stdout.columns || Number(context.variable('COLUMNS')) || Infinity;
}

/** Lays out a table, applying `squeezes` in order and only as far as needed. */
export function layOut<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  { width, squeezes }: { readonly width: number; readonly squeezes: readonly Squeeze[] },
): { readonly heading: string; readonly lines: string[] } {
  const sized = columns.map((column) => {
    const widest = rows.reduce((max, row) => Math.max(max, stringWidth(column.text(row))), 0);
    const needed = widest === 0 ? 0 : Math.max(widest, column.heading.length);
    const wanted = Math.min(needed, column.maxWidth ?? Infinity);
    return { column, wanted, width: wanted };
  });
  const excess = (): number =>
    sized.reduce((sum, each) => sum + (each.width && each.width + GAP.length), -GAP.length) - width;

  for (const [heading, least] of squeezes) {
    const each = sized.find(({ column }) => column.heading === heading);
    if (each === undefined || excess() <= 0) continue;
    each.width = least === 0 ? 0 : Math.min(each.width, Math.max(least, each.width - excess()));
  }
  // Dropping a column can free more room than was needed.
  for (const each of sized.filter((kept) => kept.width > 0)) {
    each.width = Math.min(each.wanted, each.width + Math.max(0, -excess()));
  }

  const shown = sized.filter((each) => each.width > 0);
  const line = (row?: Row): string => {
    const cells = shown.map(({ column, width: columnWidth }) => {
      const text = clip(row === undefined ? column.heading : column.text(row), columnWidth);
      const padding = ' '.repeat(Math.max(0, columnWidth - stringWidth(text)));
      const painted = row === undefined ? text : (column.paint?.(text, row) ?? text);
      return column.alignRight ? padding + painted : painted + padding;
    });
    return cells.join(GAP).trimEnd();
  };
  return { heading: paint.dim(line()), lines: rows.map((row) => line(row)) };
}
