import type { NestedCheck } from '../nested-secrets.js';
import type { Block } from '../rule.js';
import { lineEnd, lineStart, matchAt, type Span, trimSpan } from '../text.js';
import { readValue } from './value.js';

/** A YAML key with no value on its line. */
const YAML_PARENT = /^(?<indent>[ \t-]*)["']?[\w.-]{1,128}["']?:[ \t]*(?:#.*)?$/;
/** Blank lines, and comments in the first column that an indented line or a comment follows. */
const GAP = /(?:\r?\n(?:[ \t]*(?=\r?\n)|#.*(?=\r?\n[ \t#]))){0,1000}/;
/** A line, up to its value. */
const LINE_HEAD =
  /\r?\n(?<indent>[ \t]*)(?<dash>-[ \t]+)?(?:["']?(?<name>[\w.@/-]{1,128})["']?:(?:[ \t]+|(?=\r?\n|$))|(?<comment>#))?/;
const NEXT_LINE = new RegExp(GAP.source + LINE_HEAD.source, 'y');

/** The groups of `LINE_HEAD`. */
type YamlLine = Readonly<Partial<Record<'indent' | 'dash' | 'name' | 'comment', string>>>;

/** Reads the YAML nested under a key. `offset` is the end of the key's line. */
export function readYamlBlock(text: string, offset: number, isSecret: NestedCheck): Block {
  const secrets: Span[] = [];
  const keyLine = text.slice(lineStart(text, offset), offset);
  const keyIndent = YAML_PARENT.exec(keyLine)?.groups?.indent;
  if (keyIndent === undefined) return { secrets, end: offset };

  let end = offset;
  for (;;) {
    const match = matchAt(NEXT_LINE, text, end);
    if (match === null) return { secrets, end };
    const line = match.groups as YamlLine;
    if (!isNested(line, keyIndent.length)) return { secrets, end };

    const value = readYamlValue(text, end + match[0].length);
    const hasValue = line.comment === undefined && value.end > value.start;
    if (hasValue && isSecret(text.slice(value.start, value.end), line.name)) secrets.push(value);
    end = lineEnd(text, value.end);
  }
}

function isNested({ indent = '', dash, name, comment }: YamlLine, keyDepth: number): boolean {
  // List items may be at the same indentation as their key.
  if (dash !== undefined) return indent.length >= keyDepth;
  return (name ?? comment) !== undefined && indent.length > keyDepth;
}

function readYamlValue(text: string, offset: number): Span {
  const isBlockScalar = text[offset] === '|' || text[offset] === '>';
  const [lines] = isBlockScalar ? readValue(text, offset) : [];
  return lines ?? trimSpan(text, { start: offset, end: lineEnd(text, offset) });
}
