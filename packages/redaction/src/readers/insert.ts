import type { Block } from '../rule.js';
import { anyOf, matchAt, type Span } from '../text.js';
import { type ColumnCheck, columnCheck } from './columns.js';

/** The list of columns, up to the first row. */
const COLUMNS = /(?<names>[\w\s,"`]{1,2000})\)\s*values\s*/iy;
const STRING = /'(?<string>[^'\\]*(?:(?:''|\\[^])[^'\\]*){0,100000})'/;
const UNCLOSED_STRING = /'[^]*/;
const MARK = /(?<mark>[()[\],])/;
/** Skipped whole, so that the marks in it don't count. */
const DOUBLE_QUOTED = /"(?:[^"'\n]*")?/;
/** Any other word, unless it starts the next statement because this one was cut off. */
const WORD = /(?!insert into )[^\s'"()[\],;]+/;
const ROW_PART = new RegExp(
  `\\s*${anyOf(STRING, UNCLOSED_STRING, MARK, DOUBLE_QUOTED, WORD)}`,
  'iy',
);
/** Inside a string, this means that its statement was cut off. */
const NEXT_STATEMENT = /\n[ \t]{0,64}insert into /i;

/** Reads the columns and rows of an INSERT statement. `offset` is the start of its first column. */
export function readInsert(text: string, offset: number): Block {
  const columns = matchAt(COLUMNS, text, offset);
  const checks = columns?.groups?.names?.split(',').map(columnCheck);
  if (columns === null || checks === undefined) return { secrets: [], end: offset };
  return readRows(text, offset + columns[0].length, checks);
}

function readRows(text: string, offset: number, checks: readonly ColumnCheck[]): Block {
  const secrets: Span[] = [];
  let end = offset;
  // A row is at depth 1, and the contents of `crypt('…')` or `ARRAY['…']` are deeper.
  let depth = 0;
  let column = 0;
  for (let part = matchAt(ROW_PART, text, end); part; part = matchAt(ROW_PART, text, end)) {
    const { string, mark } = part.groups ?? {};
    if (endsRows({ string, mark }, depth)) break;
    end += part[0].length;
    if (depth === 0) column = 0;
    if (mark === '(' || mark === '[') depth += 1;
    else if (mark === ')' || mark === ']') depth -= 1;
    else if (mark === ',' && depth === 1) column += 1;
    else if (string !== undefined && checks[column]?.(string) === true) {
      const closingQuote = end - 1;
      secrets.push({ start: closingQuote - string.length, end: closingQuote });
    }
  }
  return { secrets, end };
}

function endsRows(
  { string, mark }: Record<'string' | 'mark', string | undefined>,
  depth: number,
): boolean {
  if (depth === 0) return mark !== '(' && mark !== ',';
  return string !== undefined && NEXT_STATEMENT.test(string);
}
