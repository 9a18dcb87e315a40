import type { Screen, ShowsSession, Startup } from '../kit/index.js';
import { cellText, spellsName } from '../shared.js';

const MARKER = '›';
const STATUS_LINE = / · |context left/i;
const SPINNER = /[\u2800-\u28ff]/g;
const DIVIDER = '│';

export const startup: Startup = {
  program: 'codex',
  resumeArgs: (session) => ['resume', session],
  input: { read: readInput, clearKeys: ['C-c'], commands: /^(?:[!/]|(?:exit|quit)$)/ },
};

/**
 * Codex only reports a switch with the next prompt, but its title is `[status |] name | project`.
 * That stays the same beside a side chat or the Command Center, either of which may have the focus.
 */
export const showsSession: ShowsSession = ({ lines, title = '' }, name) => {
  const parts = title.replace(SPINNER, '').split(' | ').slice(0, -1);
  return parts.some((part) => spellsName(part.trim(), name)) && !isSplit(lines);
};

/** Wide characters shift a line's cells, so the divider's column says nothing. */
function isSplit(lines: Screen['lines']): boolean {
  const rows = lines.filter((line) => line.length > 0);
  return rows.every((row) => row.some(({ char }) => char === DIVIDER));
}

/** A dialog puts the same marker before its selected choice, but hides the cursor. */
function readInput({ lines, cursorLine, cursorColumn }: Screen): string | undefined {
  if (cursorLine === undefined || cursorColumn === undefined) return undefined;
  const upToCursor = lines.slice(0, cursorLine + 1);
  const top = upToCursor.findLastIndex(([first]) => first !== undefined && first.char !== ' ');
  const [marker, ...cells] = upToCursor.slice(top).flat();
  if (top < 0 || marker?.char !== MARKER || marker.appearance === 'faint') return undefined;
  const text = cellText(cells.filter(({ appearance }) => appearance !== 'faint')).trim();
  // Codex draws its input while it's still loading, and may then replace it with a dialog.
  const isLoaded = STATUS_LINE.test(cellText(lines.slice(cursorLine + 1).flat()));
  return text === '' && !isLoaded ? undefined : text;
}
