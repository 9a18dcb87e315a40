import type { InputState, Replies, Screen } from '@aepkit/adapter-kit';

/** How a reply reaches Kimi Code. Read by the collector. */
export const replies: Replies = {
  terminal: {
    read: readInput,
    commands: /^[!/]/,
    // Kimi Code shows a longer paste as a placeholder.
    maxPasteChars: 1000,
  },
};

/**
 * The input is in a box, has the cursor, and starts with `>`. Dialogs take the place of the box.
 */
function readInput({ lines, cursorLine }: Screen): InputState {
  const texts = lines.map((cells) =>
    cells
      .map(({ char }) => char)
      .join('')
      .trim(),
  );
  const top = texts.findLastIndex((text, index) => index < cursorLine && /^╭─+╮$/.test(text));
  const bottom = texts.findIndex((text, index) => index > top && /^╰─+╯$/.test(text));
  const inside = texts.slice(top + 1, bottom);
  if (top < 0 || bottom <= cursorLine || inside[0]?.startsWith('│ > ') !== true) return 'hidden';
  return inside.length === 1 && /^│ > +│$/.test(inside[0]) ? 'empty' : 'filled';
}
