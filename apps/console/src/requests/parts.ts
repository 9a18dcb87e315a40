// Decides how much of a preview a card shows at first.
import type { Block } from '@aepkit/preview';
import { type Line, toLines } from '@aepkit/preview/lines';
import { formatCount } from '@aepkit/utils';

/** A card shows this much, until a person asks for the rest. */
const FIRST_LINES = 12;
const FIRST_CHARS = 600;

/** A block with its lines. */
export interface Part {
  readonly block: Block;
  readonly lines: readonly Line[];
  /** The beginning of `lines` that is in view. */
  readonly shown: readonly Line[];
}

/** Returns the parts for blocks, with all their lines in view. */
export function toParts(blocks: readonly Block[]): Part[] {
  return blocks.map((block) => {
    const lines = toLines(block);
    return { block, lines, shown: lines };
  });
}

/** Returns the beginning of parts, and words for the rest: `19 more lines`. Undefined if none. */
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
    // A name is never cut, but a long one leaves less room for the next parts.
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
    // A deleted file has no lines, and must still count.
    lines += Math.max(1, shown.length);
    for (const { text } of shown) chars += text.length;
  }
  return { lines, chars };
}

function describeRest(whole: Size, taken: Size): string | undefined {
  const lines = whole.lines - taken.lines;
  const chars = whole.chars - taken.chars;
  // One more line can be very long, so then the characters count.
  if (lines <= 1 && chars > 0) return formatCount(chars, 'more character');
  return lines > 0 ? formatCount(lines, 'more line') : undefined;
}
