import type { Block } from '../rule.js';
import { lineStart, textBefore, trimSpan } from '../text.js';
import { hasBothCases } from '../values.js';

const BASE64_LINE = /^[ \t]*[A-Za-z0-9+/]+={0,2}\r?\n$/;
/** A key in YAML is indented. */
const MAX_INDENT_CHARS = 64;

/** Reads the base64 lines before a private key's END marker, which ends at `end`. */
export function readKeyEnd(text: string, end: number): Block {
  const marker = text.lastIndexOf('-----END', end - 1);
  const before = textBefore(text, marker, MAX_INDENT_CHARS);
  const indentChars = before.length - before.search(/[ \t]*$/);
  let start = marker - indentChars;
  let lines = 0;
  while (text[start - 1] === '\n') {
    const line = text.slice(lineStart(text, start - 1), start);
    // The last line of a key can be too short to have both cases.
    const isKeyLine = BASE64_LINE.test(line) && (lines === 0 || hasBothCases(line));
    if (!isKeyLine) break;
    start -= line.length;
    lines += 1;
  }
  return { secrets: lines === 0 ? [] : [trimSpan(text, { start, end })], end };
}
