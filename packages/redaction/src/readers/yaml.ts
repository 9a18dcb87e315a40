import { CREDENTIAL, SUFFIX } from '../names.js';
import { type NestedCheck, nestedCheck } from '../nested-secrets.js';
import type { Block } from '../rule.js';
import { lineEnd, lineStart, matchAt, type Span, trimSpan } from '../text.js';
import { readValue } from './value.js';

const { raw } = String;
/** What follows a YAML key whose value is on the next lines: nothing, or a comment. */
export const OPENS_BLOCK: string = raw`:(?:[ \t]{1,64}#.{0,200}|[ \t]*)(?=\r?\n)`;
/** A YAML key with no value on its line. */
const YAML_PARENT = /^(?<indent>[ \t-]*)["']?[\w.-]{1,128}["']?:[ \t]*(?:#.*)?$/;
/** Blank lines, and comments in the first column that an indented line or a comment follows. */
const GAP = /(?:\r?\n(?:[ \t]*(?=\r?\n)|#.*(?=\r?\n[ \t#]))){0,1000}/;
const WORD = raw`[\w.@/-]{1,128}`;
/** The words of a key before its last. After a dash, they're more likely a sentence in a list. */
const FIRST_WORDS = raw`(?<!-[ \t]+["']?)(?:${WORD} ){1,16}`;
const KEY = raw`["']?(?<firstWords>${FIRST_WORDS})?(?<name>${WORD})["']?:(?:[ \t]+|(?=\r?\n|$))`;
/** A line, up to its value. */
const LINE_HEAD = raw`\r?\n(?<indent>[ \t]*)(?<dash>-[ \t]+)?(?:${KEY}|(?<comment>#))?`;
const NEXT_LINE = new RegExp(GAP.source + LINE_HEAD, 'y');
const CREDENTIAL_KEY = new RegExp(`(?:${CREDENTIAL})${SUFFIX}s?$`, 'i');
/** Credentials in YAML that's embedded in a block scalar, which is then secret as a whole. */
const EMBEDDED_BLOCK = new RegExp(`(?:${CREDENTIAL})${SUFFIX}s?["']?${OPENS_BLOCK}`, 'i');

/** The groups of `LINE_HEAD`. */
type YamlLine = Readonly<
  Partial<Record<'indent' | 'dash' | 'firstWords' | 'name' | 'comment', string>>
>;

/**
 * Reads the YAML nested under a key. `offset` is the end of the key's line. The search resumes
 * after the block, so credential names inside it have to add their own checks here.
 */
export function readYamlBlock(text: string, offset: number, isSecret: NestedCheck): Block {
  const secrets: Span[] = [];
  const keyLine = text.slice(lineStart(text, offset), offset);
  const keyIndent = YAML_PARENT.exec(keyLine)?.groups?.indent;
  if (keyIndent === undefined) return { secrets, end: offset };

  let parents = [{ depth: keyIndent.length, isSecret }];
  let end = offset;
  for (;;) {
    const match = matchAt(NEXT_LINE, text, end);
    if (match === null) return { secrets, end };
    const line = match.groups as YamlLine;
    if (!isNested(line, keyIndent.length)) return { secrets, end };

    const value = readYamlValue(text, end + match[0].length);
    end = lineEnd(text, value.end);
    if (line.comment !== undefined) continue;

    parents = parents.filter(({ depth }) => isNested(line, depth));
    const content = text.slice(value.start, value.end);
    const isCredential =
      !isUsageNote(line, content) && parents.some((parent) => parent.isSecret(content, line.name));
    if (content !== '' && (isCredential || EMBEDDED_BLOCK.test(content))) secrets.push(value);
    const name = line.name?.match(CREDENTIAL_KEY)?.[0];
    if (name !== undefined) parents.push({ depth: keyDepth(line), isSecret: nestedCheck(name) });
  }
}

/** As in `Last used: 2 days ago`. Other prose can't be told from a passphrase. */
const isUsageNote = ({ firstWords = '', name = '' }: YamlLine, value: string): boolean =>
  /^last (?:used|login|updated|changed|rotated)$/i.test(firstWords + name) && value.includes(' ');

const keyDepth = ({ indent = '', dash = '' }: YamlLine): number => indent.length + dash.length;

function isNested({ indent = '', dash, name, comment }: YamlLine, depth: number): boolean {
  // List items may be at the same indentation as their key.
  if (dash !== undefined) return indent.length >= depth;
  return (name ?? comment) !== undefined && indent.length > depth;
}

function readYamlValue(text: string, offset: number): Span {
  const isBlockScalar = text[offset] === '|' || text[offset] === '>';
  const [lines] = isBlockScalar ? readValue(text, offset) : [];
  return lines ?? trimSpan(text, { start: offset, end: lineEnd(text, offset) });
}
