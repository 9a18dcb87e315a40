import type { Screen, ShowsSession, Startup } from '../kit/index.js';
import { cellText, spellsName } from '../shared.js';

/** The left edge of the input box, and the corner below it. */
const EDGE = '┃';
const CORNER = '╹';
/** Columns from the edge to the text. */
const INDENT = 3;
/** The box ends with an empty line, and one that names the model. */
const FOOTER_LINES = 2;
const TITLE_PREFIX = 'OC | ';

export const startup: Startup = {
  program: 'opencode',
  resumeArgs: (session) => ['--session', session],
  input: { read: readInput, clearKeys: ['C-c'], commands: /^(?:[!/]|(?:exit|quit|:q)$)/ },
};

/** OpenCode never reports which session a terminal shows, but it does put that in the title. */
export const showsSession: ShowsSession = ({ title = '' }, name) =>
  title.startsWith(TITLE_PREFIX) && spellsName(title.slice(TITLE_PREFIX.length), name);

function readInput({ lines, cursorLine, cursorColumn }: Screen): string | undefined {
  if (cursorLine === undefined || cursorColumn === undefined) return undefined;
  const edge = lines[cursorLine]?.findIndex(({ char }) => char !== ' ') ?? -1;
  const edges = lines.map((line) => line[edge]?.char);
  const top = edges.findLastIndex((char, index) => index <= cursorLine && char !== EDGE);
  const bottom = edges.findIndex((char, index) => index >= cursorLine && char !== EDGE);
  if (edges[bottom] !== CORNER || cursorLine >= bottom - FOOTER_LINES) return undefined;

  const rows = lines.slice(top + 1, bottom - FOOTER_LINES);
  // A sidebar can share these lines. The bottom of the box shows how wide it is.
  const end = (lines[bottom]?.findLastIndex(({ char }) => char === '▀') ?? -1) + 1;
  const cells = rows.flatMap((line) => line.slice(edge + INDENT, end || undefined));
  const isBlank = cells.every(({ char, appearance }) => char === ' ' || appearance === 'faint');
  if (isBlank && cursorColumn === edge + INDENT) return '';
  // A long paste's label is faint too, but the cursor comes after it. In a dialog's search field,
  // which can cover the box, the cursor comes first.
  const cellsBeforeCursor = lines[cursorLine]?.slice(edge + INDENT, cursorColumn) ?? [];
  return isBlank && cellsBeforeCursor.every(({ char }) => char === ' ')
    ? undefined
    : cellText(cells).trim();
}
