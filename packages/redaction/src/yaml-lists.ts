// The items of a YAML list, which the name of a credential is the key of.
import { matchAt, matchEnd, type Span } from './text.js';

const { raw } = String;

/** Blank lines and comments, up to the start of the next line. */
const NEXT_LINE = raw`(?:[ \t]*(?:#.*)?\r?\n){1,64}`;
const IN_QUOTES = /"(?<double>(?:[^"\\\n]|\\.){1,999})"|'(?<single>(?:[^'\n]|''){1,999})'/.source;
/** A word that ends in a colon starts a mapping. */
const WORDS = /[^\s"'[{|>#]\S*(?<!:)(?: {1,9}[^\s#]\S*(?<!:)){0,32}/.source;
const SCALAR = raw`(?:${IN_QUOTES}|(?<plain>${WORDS}))(?=[ \t]*$|[ \t]+#)`;
/** Without any indentation, this is Markdown. */
const HEADING_AND_BULLET = /\s{0,9}\n#.*\s{0,9}\n- /.source;
/** The key starts its line, unlike the last word of a sentence that introduces a list. */
const BLOCK_START = new RegExp(
  raw`["']?:(?=[ \t\r\n])(?<=^[ \t-]{0,80}["']?[\w.-]{1,128}["']?:)(?=${NEXT_LINE}(?<indent> *)- )(?!${HEADING_AND_BULLET})`,
  'my',
);
/** Skipped, unless it's a key that could start a list of its own, which would read these again. */
const OTHER_ITEM = /(?!.*:[ \t]*(?:#|$)).*/.source;
const BLOCK_ITEM = new RegExp(raw`${NEXT_LINE}(?<indent> *)- +(?:${SCALAR}|${OTHER_ITEM})`, 'dmy');
const FLOW_START = /["']?: {1,9}\[/y;
const FLOW_WORD = /[^\s"',[\]{}]{1,999}/.source;
const FLOW_ITEM = new RegExp(
  raw`\s{0,80}(?:${IN_QUOTES}|(?<plain>${FLOW_WORD}(?: ${FLOW_WORD}){0,32}))\s{0,80}(?:,|(?=\]))`,
  'dy',
);

/** A member or a call, as in a form's `password: [Validators.required, minLength(8)]`. */
const CODE = /^[A-Za-z]+\.[A-Za-z.]+$|^[\w.]+\(/;

/** A string in a flow list can hold the start of another, so this keeps the work linear. */
const MAX_FLOW_ITEMS = 64;

export interface ListItem extends Span {
  /** False if it reads like code. */
  readonly isLiteral: boolean;
}

/** Reads the scalars in the list whose key ends at `offset`. */
export function readListItems(text: string, offset: number): ListItem[] {
  const block = matchAt(BLOCK_START, text, offset);
  if (block !== null) return readBlock(text, offset + block[0].length, block.groups?.indent);
  const start = matchEnd(FLOW_START, text, offset);
  return start === undefined ? [] : readFlow(text, start);
}

function readBlock(text: string, start: number, indent: string | undefined): ListItem[] {
  const items: ListItem[] = [];
  let match = matchAt(BLOCK_ITEM, text, start);
  // An item that is further left belongs to a parent.
  while (match !== null && match.groups?.indent === indent) {
    items.push(...scalarOf(match, true));
    match = BLOCK_ITEM.exec(text);
  }
  return items;
}

function readFlow(text: string, start: number): ListItem[] {
  const items: ListItem[] = [];
  let match = matchAt(FLOW_ITEM, text, start);
  while (match !== null && items.length < MAX_FLOW_ITEMS) {
    items.push(...scalarOf(match, !CODE.test(match.groups?.plain ?? '')));
    match = FLOW_ITEM.exec(text);
  }
  return items;
}

function scalarOf({ indices }: RegExpExecArray, isLiteral: boolean): ListItem[] {
  const { double, single, plain } = indices?.groups ?? {};
  const range = double ?? single ?? plain;
  return range === undefined ? [] : [{ start: range[0], end: range[1], isLiteral }];
}
