import { type FileDiff, type Hunk, ownString } from '../kit/index.js';

/** A sign, line number and text. Added lines have their new number, and others their old one. */
const LINE = /^([+\- ]) *(\d{1,9}) (.*)$/s;

/** Parses the diff in an edit result's `details`. The empty path falls back to the input's. */
export function readDiffs(details: unknown): readonly FileDiff[] {
  const hunks: (Hunk & { readonly lines: string[] })[] = [];
  let lineDelta = 0;
  let isInHunk = false;
  for (const line of ownString(details, 'diff')?.split('\n') ?? []) {
    const [, sign, number, text = ''] = LINE.exec(line) ?? [];
    if (sign !== undefined && !isInHunk) {
      const oldStart = Number(number) - (sign === '+' ? lineDelta : 0);
      hunks.push({ oldStart, newStart: oldStart + lineDelta, lines: [] });
    }
    // `...` stands for unchanged lines.
    isInHunk = sign !== undefined;
    if (sign !== undefined) hunks.at(-1)?.lines.push(sign + text);
    if (sign === '+') lineDelta += 1;
    if (sign === '-') lineDelta -= 1;
  }
  return hunks.length === 0 ? [] : [{ path: '', change: 'modified', form: 'exact', hunks }];
}
