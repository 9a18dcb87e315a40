import type { Cell, Screen, Startup } from '@aepkit/adapter-kit';

const MARKER = '›';
const STATUS_LINE = / · |context left/i;
/** Settings that are stricter than the usual sandbox, which our flag would override. */
const STRICT = /^\s*(?:default_permissions|(?:sandbox_mode|approval_policy)\s*=\s*.(?:read|untr))/m;
/** This setting can let a model answer requests in place of the person. */
const REVIEWER = /approvals_reviewer/;

/** How Codex is started. Read by `aep new` and the collector. */
export const startup: Startup = {
  program: 'codex',
  resumeArgs: (session) => ['resume', session],
  askingArgs(readFile) {
    // Settings that we can't read, such as a link, may say anything.
    const config = readFile('config.toml');
    const maySay = (setting: RegExp): boolean => config === undefined || setting.test(config);
    return [
      ...['--sandbox', maySay(STRICT) ? 'read-only' : 'workspace-write'],
      ...['--ask-for-approval', 'on-request'],
      ...(maySay(REVIEWER) ? ['--config', 'approvals_reviewer=user'] : []),
    ];
  },
  input: { read: readInput, clearKeys: ['C-c'], commands: /^(?:[!/]|(?:exit|quit)$)/ },
};

/** A dialog puts the same marker before its selected choice, but hides the cursor. */
function readInput({ lines, cursorLine, cursorColumn }: Screen): string | undefined {
  if (cursorLine === undefined || cursorColumn === undefined) return undefined;
  const upToCursor = lines.slice(0, cursorLine + 1);
  const top = upToCursor.findLastIndex(([first]) => first !== undefined && first.char !== ' ');
  const [marker, ...cells] = upToCursor.slice(top).flat();
  if (top < 0 || marker?.char !== MARKER || marker.appearance === 'faint') return undefined;
  const text = toText(cells.filter(({ appearance }) => appearance !== 'faint')).trim();
  // Codex draws its input while it's still loading, and can replace that with a dialog.
  const isLoaded = STATUS_LINE.test(toText(lines.slice(cursorLine + 1).flat()));
  return text === '' && !isLoaded ? undefined : text;
}

function toText(cells: readonly Cell[]): string {
  return cells.map(({ char }) => char).join('');
}
