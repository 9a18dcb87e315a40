// Parses a captured screen: text, and the SGR sequences of ECMA-48 §8.3.117.
import type { Cell } from '@aepkit/adapters/kit';

/** An SGR sequence, a hyperlink, or one character. */
const TOKEN = /\x1b\[([\d;:]*)m|\x1b\][^\x1b]*\x1b\\|(.)/gsu;
/** One attribute of an SGR sequence. A colour has several numbers, which kitty joins with `:`. */
const ATTRIBUTE = /[345]8;(?:5;\d+|2;\d+;\d+;\d+)|[\d:]+/g;
const FOREGROUND = /^(?:3[0-7]|9[0-7]|38\D.*)$/;
/** Matches grey in the 16-colour and 256-colour palettes, and in RGB. */
const GREY = /^(?:37|90|38;5;(?:8|102|145|23[2-9]|24\d)|38;2;(\d+);\1;\1)$/;

interface Style {
  readonly colour?: string | undefined;
  readonly isDim?: boolean;
  readonly isInverse?: boolean;
}

const CHANGES: Readonly<Record<string, Style>> = {
  0: { colour: undefined, isDim: false, isInverse: false },
  2: { isDim: true },
  7: { isInverse: true },
  22: { isDim: false },
  27: { isInverse: false },
  39: { colour: undefined },
};

/** Returns each line's cells. Styles carry over from one line to the next. */
export function parseLines(captured: string): Cell[][] {
  let style: Style = {};
  return captured.split('\n').map((line) => {
    const cells: Cell[] = [];
    for (const [, attributes, char] of line.matchAll(TOKEN)) {
      if (attributes !== undefined) style = applyAttributes(style, attributes);
      if (char !== undefined) cells.push({ char, appearance: toAppearance(style) });
    }
    return cells;
  });
}

function applyAttributes(style: Style, attributes: string): Style {
  const changes = (attributes.match(ATTRIBUTE) ?? ['0']).map((attribute) =>
    FOREGROUND.test(attribute) ? { colour: attribute.replace(/:+/g, ';') } : CHANGES[attribute],
  );
  return changes.reduce<Style>((before, change) => ({ ...before, ...change }), style);
}

function toAppearance({ colour, isDim, isInverse }: Style): Cell['appearance'] {
  if (isInverse === true) return 'inverse';
  if (isDim === true || GREY.test(colour ?? '')) return 'faint';
  return colour === undefined ? 'plain' : 'coloured';
}
