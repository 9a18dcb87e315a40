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
  return context.stdout.columns || Number(context.getEnv('COLUMNS')) || Infinity;
}

/** Lays out a table, applying `squeezes` in order and only as far as needed. */
export function layOut<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  { width, squeezes }: { readonly width: number; readonly squeezes: readonly Squeeze[] },
): { readonly heading: string; readonly lines: string[] } {
  const layouts = columns.map((column) => {
    const contentWidth = rows.reduce((max, row) => Math.max(max, stringWidth(column.text(row))), 0);
    const naturalWidth = contentWidth === 0 ? 0 : Math.max(contentWidth, column.heading.length);
    const preferredWidth = Math.min(naturalWidth, column.maxWidth ?? Infinity);
    return { column, preferredWidth, width: preferredWidth };
  });
  const excess = (): number =>
    layouts.reduce(
      (sum, layout) => sum + (layout.width && layout.width + GAP.length),
      -GAP.length,
    ) - width;

  for (const [heading, minWidth] of squeezes) {
    const layout = layouts.find(({ column }) => column.heading === heading);
    if (layout === undefined || excess() <= 0) continue;
    layout.width =
      minWidth === 0 ? 0 : Math.min(layout.width, Math.max(minWidth, layout.width - excess()));
  }
  // Dropping a column can free more room than was needed.
  for (const layout of layouts.filter((candidate) => candidate.width > 0)) {
    layout.width = Math.min(layout.preferredWidth, layout.width + Math.max(0, -excess()));
  }

  const visibleLayouts = layouts.filter((layout) => layout.width > 0);
  const renderRow = (row?: Row): string => {
    const cells = visibleLayouts.map(({ column, width: columnWidth }) => {
      const text = clip(row === undefined ? column.heading : column.text(row), columnWidth);
      const padding = ' '.repeat(Math.max(0, columnWidth - stringWidth(text)));
      const painted = row === undefined ? text : (column.paint?.(text, row) ?? text);
      return column.alignRight ? padding + painted : painted + padding;
    });
    return cells.join(GAP).trimEnd();
  };
  return { heading: paint.dim(renderRow()), lines: rows.map((row) => renderRow(row)) };
}
