import type { Block } from '../rule.js';
import { lineEnd, lineStart, type Span, trimSpan } from '../text.js';
import { columnCheck } from './columns.js';

/** The first layout whose separator occurs in the header is the table's. */
const LAYOUTS: readonly { readonly separator: RegExp; readonly cell: RegExp }[] = [
  { separator: /[|│]/, cell: /(?<=^|[|│])[^|│]*/g },
  { separator: /\t/, cell: /(?<=^|\t)[^\t]*/g },
  // A comma followed by a space suggests prose or code rather than CSV.
  { separator: /,(?=\S)/, cell: /(?<=^|,)(?:"(?:[^"]|"")*"|[^,]*)/g },
  { separator: /;(?=\S)/, cell: /(?<=^|;)(?:"(?:[^"]|"")*"|[^;]*)/g },
  { separator: /\S {2}/, cell: /\S+(?: \S+)*/g },
];
/** A row that starts with a number is data, or a line in a listing such as `cat -n` prints. */
const HEADER = /^(?!\s*\d+\b)[\w "|│,;\t.-]{1,1000}$/;
/** A line between rows. */
const BORDER = /^[ |│+:=─┼├┤-]+$/;

/** Reads a table in SQL or CSV output. `offset` is anywhere in its header row. */
export function readTable(text: string, offset: number): Block {
  const secrets: Span[] = [];
  let end = lineEnd(text, offset);
  const header = text.slice(lineStart(text, offset), end);
  if (!HEADER.test(header)) return { secrets, end };
  const layout = LAYOUTS.find(({ separator }) => separator.test(header));
  if (layout === undefined) return { secrets, end };
  const checks = (header.match(layout.cell) ?? []).map(columnCheck);
  if (checks.every((check) => check === undefined)) return { secrets, end };

  while (end < text.length) {
    const start = text.indexOf('\n', end) + 1;
    const row = text.slice(start, lineEnd(text, start));
    const isBorder = BORDER.test(row);
    const cells = isBorder ? [] : Array.from(row.matchAll(layout.cell));
    if (!isBorder && cells.length < checks.length) break;

    for (const [column, { 0: cell, index }] of cells.entries()) {
      const span = trimSpan(text, { start: start + index, end: start + index + cell.length });
      if (checks[column]?.(text.slice(span.start, span.end)) === true) secrets.push(span);
    }
    end = start + row.length;
  }
  return { secrets, end };
}
