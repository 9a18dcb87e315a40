// Truncates a preview to the size that a card shows initially.
import type { Block } from '@aepkit/preview';
import { type Line, toLines } from '@aepkit/preview/lines';
import { formatCount } from '@aepkit/utils';

const FIRST_LINES = 12;
const FIRST_CHARS = 600;

/** A preview block, split into lines. */
export interface Part {
  readonly block: Block;
  readonly lines: readonly Line[];
  /** The visible prefix of `lines`. */
  readonly shown: readonly Line[];
}

export function toParts(blocks: readonly Block[]): Part[] {
  return blocks.map((block) => {
    const lines = toLines(block);
    return { block, lines, shown: lines };
  });
}

/**
 * Returns the initially visible parts. If anything was cut, `rest` is a label like `19 more lines`.
 */
export function truncateParts(parts: readonly Part[]): {
  readonly parts: readonly Part[];
  readonly rest: string | undefined;
} {
  const taken: Part[] = [];
  let linesLeft = FIRST_LINES;
  let charsLeft = FIRST_CHARS;
  for (const part of parts) {
    if (linesLeft <= 0 || charsLeft <= 0) break;
    const shown: Line[] = [];
    for (const line of part.lines.slice(0, linesLeft)) {
      if (charsLeft <= 0) break;
      shown.push({ ...line, text: line.text.slice(0, charsLeft) });
      charsLeft -= line.text.length;
    }
    linesLeft -= Math.max(1, shown.length);
    // Names are never truncated, but still count toward the budget.
    charsLeft -= part.block.name.length;
    taken.push({ ...part, shown });
  }
  return { parts: taken, rest: describeRest(measure(parts), measure(taken)) };
}

interface Size {
  readonly lines: number;
  readonly chars: number;
}

function measure(parts: readonly Part[]): Size {
  let lines = 0;
  let chars = 0;
  for (const { shown } of parts) {
    // Count at least one line, so that a hidden file deletion isn't overlooked.
    lines += Math.max(1, shown.length);
    for (const { text } of shown) chars += text.length;
  }
  return { lines, chars };
}

function describeRest(whole: Size, taken: Size): string | undefined {
  const lines = whole.lines - taken.lines;
  const chars = whole.chars - taken.chars;
  // A single line can be arbitrarily long, so report characters instead.
  if (lines <= 1 && chars > 0) return formatCount(chars, 'more character');
  return lines > 0 ? formatCount(lines, 'more line') : undefined;
}
