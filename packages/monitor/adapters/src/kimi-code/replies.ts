import type { Replies, Screen } from '../kit/index.js';
import { cellText } from '../shared.js';

/** The input box's borders, which may show how many lines have scrolled out of view. */
const TOP_BORDER = /^ ?╭─+(?: ↑ \d+ more ─+)?╮$/;
const BOTTOM_BORDER = /^ ?╰─+(?: ↓ \d+ more ─+)?╯$/;

export const replies: Replies = {
  terminal: {
    read: readInput,
    clearKeys: ['C-c'],
    commands: /^[!/]/,
    // Kimi Code shows a longer paste as a placeholder.
    maxPasteChars: 1000,
  },
};

/** The input is a box that contains the cursor and starts with `>`. Dialogs replace the box. */
function readInput({ lines, cursorLine }: Screen): string | undefined {
  const texts = lines.map((cells) => cellText(cells).trimEnd());
  const top = texts.findLastIndex(
    (text, index) => index < (cursorLine ?? Infinity) && TOP_BORDER.test(text),
  );
  const bottom = texts.findIndex((text, index) => index > top && BOTTOM_BORDER.test(text));
  const inputLines = texts.slice(top + 1, bottom).map((text) => text.trimStart());
  const hasCursor = top >= 0 && bottom > (cursorLine ?? top);
  if (!hasCursor || inputLines[0]?.startsWith('│ > ') !== true) return undefined;
  return inputLines.map((text) => text.slice('│ > '.length, -1).trim()).join('\n');
}
