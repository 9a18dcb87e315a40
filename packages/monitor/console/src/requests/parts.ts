// Truncates a preview to the size that a card shows initially.
import type { Block } from '@aepkit/model/preview';
import { type Line, toLines } from '@aepkit/model/preview/lines';
import { formatCount } from '@aepkit/utils';

const INITIAL_LINES = 12;
const INITIAL_CHARS = 600;

/** A preview block, split into lines. */
export interface Part {
  readonly block: Block;
  readonly lines: readonly Line[];
  /** The visible prefix of `lines`. */
  readonly visibleLines: readonly Line[];
}

export function toParts(blocks: readonly Block[]): Part[] {
  return blocks.map((block) => {
    const lines = toLines(block);
    return { block, lines, visibleLines: lines };
  });
}

/**
 * Returns the initially visible parts. If anything was cut, `rest` is a label like `19 more lines`.
 */
export function truncateParts(parts: readonly Part[]): {
  readonly parts: readonly Part[];
  readonly rest: string | undefined;
} {
  const visibleParts: Part[] = [];
  let linesLeft = INITIAL_LINES;
  let charsLeft = INITIAL_CHARS;
  for (const part of parts) {
    if (linesLeft <= 0 || charsLeft <= 0) break;
    const visibleLines: Line[] = [];
    for (const line of part.lines.slice(0, linesLeft)) {
      if (charsLeft <= 0) break;
      visibleLines.push({ ...line, text: line.text.slice(0, charsLeft) });
      charsLeft -= line.text.length;
    }
    linesLeft -= Math.max(1, visibleLines.length);
    // Names are never truncated, but still count toward the budget.
    charsLeft -= part.block.name.length;
    visibleParts.push({ ...part, visibleLines });
  }
  return { parts: visibleParts, rest: formatRemainder(measure(parts), measure(visibleParts)) };
}

interface Size {
  readonly lines: number;
  readonly chars: number;
}

function measure(parts: readonly Part[]): Size {
  let lines = 0;
  let chars = 0;
  for (const { visibleLines } of parts) {
    // Count at least one line, so that a hidden file deletion isn't overlooked.
    lines += Math.max(1, visibleLines.length);
    for (const { text } of visibleLines) chars += text.length;
  }
  return { lines, chars };
}

function formatRemainder(fullSize: Size, visibleSize: Size): string | undefined {
  const lines = fullSize.lines - visibleSize.lines;
  const chars = fullSize.chars - visibleSize.chars;
  // A single line can be arbitrarily long, so report characters instead.
  if (lines <= 1 && chars > 0) return formatCount(chars, 'more character');
  return lines > 0 ? formatCount(lines, 'more line') : undefined;
}
