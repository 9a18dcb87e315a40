import type { Screen, Startup } from '../kit/index.js';
import { cellText } from '../shared.js';

const MARKER = '›';
const STATUS_LINE = / · |context left/i;

export const startup: Startup = {
  program: 'codex',
  resumeArgs: (session) => ['resume', session],
  input: { read: readInput, clearKeys: ['C-c'], commands: /^(?:[!/]|(?:exit|quit)$)/ },
};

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
