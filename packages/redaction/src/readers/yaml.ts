import type { NestedCheck } from '../nested-secrets.js';
import type { Block } from '../rule.js';
import { lineEnd, lineStart, matchAt, type Span, trimSpan } from '../text.js';
import { readValue } from './value.js';

/** A YAML key with no value on its line. */
const YAML_PARENT = /^(?<indent>[ \t-]*)["']?[\w.-]{1,128}["']?:[ \t]*$/;
/** The next non-empty YAML line, up to its value. */
const YAML_LINE =
  /(?:\r?\n){1,8}(?<indent>[ \t]*)(?<dash>-[ \t]+)?(?:["']?(?<name>[\w.@/-]{1,128})["']?:(?:[ \t]+|(?=\r?\n|$))|(?<comment>#))?/y;

/** The groups of a `YAML_LINE` match. */
interface YamlLine {
  readonly indent: string;
  readonly dash?: string;
  readonly name?: string;
  readonly comment?: string;
}

/** Reads the YAML nested under a key. `offset` is the end of the key's line. */
export function readYamlBlock(text: string, offset: number, isSecret: NestedCheck): Block {
  const secrets: Span[] = [];
  const keyLine = text.slice(lineStart(text, offset), offset);
  const keyIndent = YAML_PARENT.exec(keyLine)?.groups?.indent;
  if (keyIndent === undefined) return { secrets, end: offset };

  let end = offset;
  for (;;) {
    const line = matchAt(YAML_LINE, text, end)?.groups as YamlLine | undefined;
    if (line === undefined || !isNested(line, keyIndent.length)) return { secrets, end };

    const value = readYamlValue(text, YAML_LINE.lastIndex);
    const hasValue = line.comment === undefined && value.end > value.start;
    if (hasValue && isSecret(text.slice(value.start, value.end), line.name)) secrets.push(value);
    end = lineEnd(text, value.end);
  }
}

function isNested({ indent, dash, name, comment }: YamlLine, keyDepth: number): boolean {
  // List items may be at the same indentation as their key.
  if (dash !== undefined) return indent.length >= keyDepth;
  return (name ?? comment) !== undefined && indent.length > keyDepth;
}

function readYamlValue(text: string, offset: number): Span {
  const isBlockScalar = text[offset] === '|' || text[offset] === '>';
  const [lines] = isBlockScalar ? readValue(text, offset) : [];
  return lines ?? trimSpan(text, { start: offset, end: lineEnd(text, offset) });
}
