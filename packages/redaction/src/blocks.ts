// Readers for text that can hold several secrets: nested values, tables and multi-line keys. Each
// reports where it stopped, and the search resumes from there to keep the work linear.
import { classifyCredentialName, isNestedSecret } from './names.js';
import { readValue } from './read-value.js';
import { type Block, matchAt, type Span } from './rule.js';
import { hasBothCases, looksSecret } from './values.js';

/** `name` is empty for a list item. */
type IsSecret = (name: string, value: string) => boolean;

function lineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;
}

/** Returns the offset of the next line break, or the end of the text. */
function lineEnd(text: string, offset: number): number {
  const end = text.indexOf('\n', offset);
  if (end < 0) return text.length;
  return text[end - 1] === '\r' ? end - 1 : end;
}

/** Shrinks a span to exclude surrounding whitespace and quotes. */
function trimSpan(text: string, { start, end }: Span): Span {
  const source = text.slice(start, end);
  const value = source.trim();
  const from = start + source.length - source.trimStart().length;
  const quotes = /^(["']).*\1$/.test(value) ? 1 : 0;
  return { start: from + quotes, end: from + value.length - quotes };
}

/** A YAML key with no value on its line. */
const YAML_PARENT = /^(?<indent>[ \t-]*)["']?[\w.-]{1,128}["']?:[ \t]*$/;
/** The next non-empty YAML line, up to its value. */
const YAML_LINE =
  /(?:\r?\n){1,8}(?<indent>[ \t]*)(?<dash>-[ \t]+)?(?:["']?(?<name>[\w.@/-]{1,128})["']?:(?:[ \t]+|(?=\r?\n|$))|(?<comment>#))?/y;

/** Reads the YAML nested under a key. `offset` is the end of the key's line. */
export function readYamlBlock(text: string, offset: number, isSecret: IsSecret): Block {
  const secrets: Span[] = [];
  const depth = YAML_PARENT.exec(text.slice(lineStart(text, offset), offset))?.groups?.indent
    ?.length;
  if (depth === undefined) return { secrets, end: offset };

  let end = offset;
  for (;;) {
    const line = matchAt(YAML_LINE, text, end)?.groups;
    if (line === undefined || !isNestedLine(line, depth)) return { secrets, end };

    const value = readYamlValue(text, YAML_LINE.lastIndex);
    const source = line.comment === undefined ? text.slice(value.start, value.end) : '';
    if (source !== '' && isSecret(line.name ?? '', source)) secrets.push(value);
    end = lineEnd(text, value.end);
  }
}

/** Whether a `YAML_LINE` match is nested under a key that's indented by `depth`. */
function isNestedLine(line: Readonly<Record<string, string | undefined>>, depth: number): boolean {
  const { indent = '', dash, name, comment } = line;
  // List items may be at the same indentation as their key.
  if (dash !== undefined) return indent.length >= depth;
  return (name ?? comment) !== undefined && indent.length > depth;
}

function readYamlValue(text: string, offset: number): Span {
  const isBlockScalar = text[offset] === '|' || text[offset] === '>';
  const [lines] = isBlockScalar ? readValue(text, offset) : [];
  return lines ?? trimSpan(text, { start: offset, end: lineEnd(text, offset) });
}

/** Maximum length of a list or an object in code. */
const MAX_LITERAL_CHARS = 8000;
/** A bracket, string, word or masked JSON, plus the `:` or `=` that makes it a key. */
const LITERAL_PART =
  /(?<open>[[{(])|(?<close>[\]})])|(?:(?<quote>["'])(?<string>(?:\\.|(?!\k<quote>)[^\\\n]){0,500})\k<quote>|(?<word>[\w$-]+)|(?<json>\uE000+))(?<colon>[ \t]*[:=])?/g;

/** Reads an array or object literal in source code. `offset` is its opening bracket. */
export function readLiteral(text: string, offset: number, isSecret: IsSecret): Block {
  const secrets: Span[] = [];
  // For each open bracket, whether it holds data rather than call arguments or an index.
  const brackets: boolean[] = [];
  let name = '';
  const source = text.slice(offset, offset + MAX_LITERAL_CHARS);
  for (const { 0: part, index, groups = {} } of source.matchAll(LITERAL_PART)) {
    const { open, close, string, word, json, colon } = groups;
    const span = { start: offset + index, end: offset + index + part.length };
    const value = string ?? json;
    if (open !== undefined) {
      const isArgument = open === '(' || /[\w)\]]/.test(source.charAt(index - 1));
      brackets.push(!isArgument && brackets.at(-1) !== false);
    } else if (close !== undefined) {
      brackets.pop();
      if (brackets.length === 0) return { secrets, end: span.end };
    } else if (colon !== undefined) {
      name = `${string ?? word}`;
    } else if (value !== undefined && brackets.at(-1) === true && isSecret(name, value)) {
      secrets.push(trimSpan(text, span));
    }
  }
  return { secrets, end: offset + source.length };
}

/** Cell patterns by separator. The first separator found in the header wins. */
const CELLS: readonly (readonly [separator: RegExp, cell: RegExp])[] = [
  [/[|│]/, /(?<=^|[|│])[^|│]*/g],
  [/\t/, /(?<=^|\t)[^\t]*/g],
  // A comma followed by a space suggests prose or code rather than CSV.
  [/,(?=\S)/, /(?<=^|,)(?:"(?:[^"]|"")*"|[^,]*)/g],
  [/;(?=\S)/, /(?<=^|;)(?:"(?:[^"]|"")*"|[^;]*)/g],
  [/\S {2}/, /\S+(?: \S+)*/g],
];
/** A row that starts with a number is data, or a line in a listing such as `cat -n` prints. */
const HEADING = /^(?!\s*\d+\b)[\w "|│,;\t.-]{1,1000}$/;
/** A line between rows. */
const BORDER = /^[ |│+:=─┼├┤-]+$/;
const NO_VALUE = /^(?:null|\\N|\*+|-+)$/i;

/** Reads a table in SQL or CSV output. `offset` is anywhere in its header row. */
export function readTable(text: string, offset: number): Block {
  const secrets: Span[] = [];
  let end = lineEnd(text, offset);
  const heading = text.slice(lineStart(text, offset), end);
  const cell = HEADING.test(heading) ? CELLS.find(([mark]) => mark.test(heading))?.[1] : undefined;
  if (cell === undefined) return { secrets, end };

  const checks = (heading.match(cell) ?? []).map(columnCheck);
  while (end < text.length && checks.some((check) => check !== undefined)) {
    const start = text.indexOf('\n', end) + 1;
    const row = text.slice(start, lineEnd(text, start));
    const cells = BORDER.test(row) ? undefined : Array.from(row.matchAll(cell));
    if (cells !== undefined && cells.length < checks.length) break;

    for (const [column, { 0: source, index }] of (cells ?? []).entries()) {
      const span = trimSpan(text, { start: start + index, end: start + index + source.length });
      if (checks[column]?.(text.slice(span.start, span.end)) === true) secrets.push(span);
    }
    end = start + row.length;
  }
  return { secrets, end };
}

/** Tests whether a cell is secret. Undefined for a column that holds no secrets. */
type ColumnCheck = ((value: string) => boolean) | undefined;

function columnCheck(heading: string): ColumnCheck {
  const name = heading.trim().replace(/^["`]|["`]$/g, '');
  const nameKind = classifyCredentialName(name);
  if (nameKind !== 'all' && nameKind !== 'strings') return undefined;
  // Be stricter for other names: docs and parsers list tokens, and Kubernetes counts secrets.
  return /pass/i.test(name) ? (value) => !NO_VALUE.test(value) : (value) => looksSecret(value, 6);
}

const COLUMNS = /(?<names>[\w\s,"`]{1,2000})\)\s*values\s*/iy;
const ROW_PART = /\s*(?:'(?<string>(?:''|\\.|[^'\\]){0,4000})'|(?<mark>[(),])|[^\s'(),;]+)/y;

/** Reads the columns and rows of an INSERT statement. `offset` is the start of its first column. */
export function readInsert(text: string, offset: number): Block {
  const checks = matchAt(COLUMNS, text, offset)?.groups?.names?.split(',').map(columnCheck);
  return checks === undefined
    ? { secrets: [], end: offset }
    : readRows(text, COLUMNS.lastIndex, checks);
}

function readRows(text: string, offset: number, checks: readonly ColumnCheck[]): Block {
  const secrets: Span[] = [];
  let end = offset;
  let depth = 0;
  let column = 0;
  for (let part = matchAt(ROW_PART, text, end); part !== null; part = ROW_PART.exec(text)) {
    const { string, mark } = part.groups ?? {};
    if (depth === 0 && mark === undefined) break;
    end = ROW_PART.lastIndex;
    if (depth === 0) column = 0;
    if (mark === '(') depth += 1;
    else if (mark === ')') depth -= 1;
    else if (mark === ',' && depth === 1) column += 1;
    else if (string !== undefined && checks[column]?.(string) === true) {
      secrets.push({ start: end - 1 - string.length, end: end - 1 });
    }
  }
  return { secrets, end };
}

const BASE64_LINE = /^[ \t]*[A-Za-z0-9+/]+={0,2}\r?\n$/;

/** Reads the base64 lines before a private key's END marker, which ends at `end`. */
export function readKeyEnd(text: string, end: number): Block {
  const marker = text.lastIndexOf('-----END', end - 1);
  // A key in YAML is indented.
  const indent = /[ \t]*$/.exec(text.slice(Math.max(0, marker - 64), marker))?.[0] ?? '';
  let start = marker - indent.length;
  let lines = 0;
  while (text[start - 1] === '\n') {
    const line = text.slice(lineStart(text, start - 1), start);
    // Only the last line of a key is short.
    if (!BASE64_LINE.test(line) || (lines > 0 && !hasBothCases(line))) break;
    start -= line.length;
    lines += 1;
  }
  return { secrets: lines === 0 ? [] : [trimSpan(text, { start, end })], end };
}

/** Returns the test for values nested under a name such as `passwords`. */
export function nestedCheck(parent: string): IsSecret {
  return (name, value) => isNestedSecret(parent, name, value);
}
