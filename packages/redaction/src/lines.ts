import type { Scan, Search } from './search.js';
import { endOf, lineBefore, matchEnd, textBefore } from './text.js';

const LABEL = /:\s+$/;
const MAX_LABEL_CHARS = 40;
/** The rest of a line. A backslash or a list's comma continues it. */
const REST_OF_LINE = /[^\n]*(?:(?<=(?:\\|["'],)\r?)\n[^\n]*){0,99}\n?/y;

/** Visits the lines that match a pattern. */
export function forEachLine(
  scan: Scan,
  search: Search,
  visit: (line: string, offset: number) => void,
): void {
  const { text } = scan;
  let match = scan.next(search, 0);
  while (match !== null) {
    const hit = endOf(match);
    const own = lineStart(text, hit - 1);
    // A label such as `Phone:` can stand on the line above.
    const hasLabel = LABEL.test(textBefore(text, own, 4));
    const start = hasLabel ? own - 1 - lineBefore(text, own - 1, MAX_LABEL_CHARS).length : own;
    const end = matchEnd(REST_OF_LINE, text, hit) ?? text.length;
    visit(text.slice(start, end), start);
    match = scan.next(search, end);
  }
}

/** Returns the offset at which the line around `offset` starts. */
function lineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;
}
