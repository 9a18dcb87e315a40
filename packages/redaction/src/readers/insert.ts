import type { Block } from '../rule.js';
import { anyOf, matchAt, type Span } from '../text.js';
import { type ColumnCheck, columnCheck } from './columns.js';

/** Regex source for the start of a statement, including MySQL's and SQLite's variants. */
export const INSERT = 'insert (?:ignore |or ignore |or replace )?into ';
/** The list of columns, up to the first row. */
const COLUMNS = /(?<names>[\w\s,"`]{1,2000})\)\s*values\s*/iy;
const STRING = /'(?<string>[^'\\]*(?:(?:''|\\[^])[^'\\]*){0,100000})'/;
const UNCLOSED_STRING = /'[^]*/;
/** A `[` only counts if it starts an array or a subscript, unlike the one in a color code. */
const MARK = /(?<mark>[(),\]]|\[(?<=(?:[(,[]|array)\s{0,200}\[)|\[(?=[\w ,:]{0,64}\]))/;
/** A whole value in double quotes. It's skipped, so that the marks in it don't count. */
const DOUBLE_QUOTED =
  /"(?<=[(,[]\s{0,200}")(?:\\.|""|[^"'\\\n]){0,100000}"(?=\s{0,200}(?:[,)\]]|::))/;
/** Anything else, unless it starts the next statement because this one was cut off. */
const WORD = new RegExp(String.raw`(?!${INSERT})[^\s'"()[\],;]+|["[]`);
const ROW_PART = new RegExp(
  `\\s*${anyOf(STRING, UNCLOSED_STRING, MARK, DOUBLE_QUOTED, WORD)}`,
  'iy',
);
/** Inside a string, this means that its statement was cut off. */
const NEXT_STATEMENT = new RegExp(String.raw`\n[ \t]{0,64}${INSERT}`, 'i');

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
  // The first is the row's parenthesis. `crypt('…')` and `ARRAY['…']` add theirs.
  const open: string[] = [];
  let column = 0;
  for (let part = matchAt(ROW_PART, text, end); part; part = matchAt(ROW_PART, text, end)) {
    const { string, mark } = part.groups ?? {};
    if (endsRows({ string, mark }, open.length)) break;
    end += part[0].length;
    if (open.length === 0) column = 0;
    if (mark === '(' || mark === '[') open.push(mark);
    else if (closes(mark, open.at(-1))) open.pop();
    else if (mark === ',' && open.length === 1) column += 1;
    else if (string !== undefined && checks[column]?.(string) === true) {
      const closingQuote = end - 1;
      secrets.push({ start: closingQuote - string.length, end: closingQuote });
    }
  }
  return { secrets, end };
}

function closes(mark: string | undefined, innermost: string | undefined): boolean {
  return mark === ')' || (mark === ']' && innermost === '[');
}

function endsRows(
  { string, mark }: Record<'string' | 'mark', string | undefined>,
  depth: number,
): boolean {
  if (depth === 0) return mark !== '(' && mark !== ',';
  return string !== undefined && NEXT_STATEMENT.test(string);
}
