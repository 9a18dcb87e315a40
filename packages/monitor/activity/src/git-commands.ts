// Parses Git commands to predict what a command line would do to changed files. It can't see into
// scripts, aliases or `$(…)`.
import { cutText } from '@aepkit/utils';

import { isAbsolute, resolvePath } from './paths.js';
import { isIncidental, type ShellCommand } from './shell.js';
import { skipFlags } from './shell-wrappers.js';

/** How a file differs from the last commit. */
export type GitChange = 'staged' | 'unstaged' | 'untracked';

/** What one Git command, or `rm`, does to changed files. */
export interface GitAction extends Pick<ShellCommand, 'setsStatus'> {
  /** `remove` deletes files. `status` only matters if it finds nothing to commit. */
  readonly effect: 'discard' | 'stash' | 'stage' | 'unstage' | 'commit' | 'remove' | 'status';
  readonly takes: readonly GitChange[];
  /** Where it runs. It may begin with `~`. Null if the session's folder is unknown. */
  readonly folder: string | null;
  /** Files and folders, each with at most one `*`. Without any, it covers the whole worktree. */
  readonly paths: readonly string[];
  /** Whether it may affect fewer files, as with a variable or a name that could be a branch. */
  readonly isVague: boolean;
  /** Whether it runs regardless of how earlier commands exit. */
  readonly alwaysRuns: boolean;
  /** The subject of a commit, if the command spells it out. */
  readonly title?: string | null;
}

type Effect = Pick<GitAction, 'effect' | 'takes' | 'paths'> & Partial<Pick<GitAction, 'isVague'>>;

/** A working folder. After `cd "$DIR"`, the one before is our best guess. */
interface Cwd {
  readonly folder: string | null;
  readonly isGuessed: boolean;
}

interface Arguments {
  /** Whether one of these flags is given, such as `-f` or `--force`. */
  readonly has: (...flags: string[]) => boolean;
  /** The first value of one of these flags. */
  readonly get: (...flags: string[]) => string | undefined;
  /** The words that aren't flags, before and after `--`. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  readonly paths: readonly string[];
}

const MAX_ACTIONS = 20;
const MAX_TEXT_CHARS = 1000;
const MAX_PATHS = 100;
const MAX_PATH_CHARS = 500;

const TRACKED = ['staged', 'unstaged'] as const;
const ANY_CHANGE = [...TRACKED, 'untracked'] as const;
const GIT_FLAGS = /^(?:-[Cc]|--git-dir|--work-tree)$/;
/** The short flags that take a value, by subcommand. */
const VALUE_LETTERS = new Map([
  ['commit', 'mFCct'],
  ['stash', 'm'],
  ['clean', 'e'],
  ['checkout', 'bB'],
  ['switch', 'cC'],
  ['restore', 's'],
]);
const VALUE_FLAG =
  /^--(?:(?:re(?:use|edit)-)?message|file|author|date|fixup|squash|trailer|cleanup|source|template|exclude|orphan|pathspec-from-file)$/;
const XARGS_VALUE_FLAG = /^-[adEILnPs]$/;
/** Stands for paths that only the shell knows. They may be any file. */
const ANY_PATH = ':/';
/** Only the shell or Git could say which files such a path stands for. */
const UNRESOLVED = /[$`?[{\n]|^:|\*.*\*/;

const SUBCOMMANDS = new Map<string, (parsedArgs: Arguments) => Effect[]>([
  ['add', planAdd],
  ['stage', planAdd],
  ['commit', planCommit],
  ['reset', planReset],
  ['restore', planRestore],
  ['checkout', planCheckout],
  ['switch', ({ has }) => when(has('-f', '--force', '--discard-changes'), discard(TRACKED, []))],
  ['stash', planStash],
  ['clean', planClean],
  ['rm', planGitRemove],
  ['status', ({ paths }) => [{ effect: 'status', takes: ANY_CHANGE, paths }]],
]);

function when<T>(condition: boolean, value: T): T[] {
  return condition ? [value] : [];
}

function discard(takes: readonly GitChange[], paths: readonly string[]): Effect {
  return { effect: 'discard', takes, paths };
}

function planAdd({ has, paths }: Arguments): Effect[] {
  if (has('-n', '-N', '--intent-to-add')) return [];
  const isTrackedOnly = has('-u', '--update', '-p', '--patch');
  const takes: GitChange[] = isTrackedOnly ? ['unstaged'] : ['unstaged', 'untracked'];
  const takesAny = paths.length > 0 || isTrackedOnly || has('-A', '--all');
  return when(takesAny, { effect: 'stage', takes, paths });
}

function planCommit({ has, paths }: Arguments): Effect[] {
  const takes = paths.length > 0 || has('-a', '--all') ? TRACKED : (['staged'] as const);
  if (has('-i', '--include')) {
    return [
      { effect: 'stage', takes: ['unstaged'], paths },
      { effect: 'commit', takes: ['staged'], paths: [] },
    ];
  }
  return [
    { effect: 'commit', takes: paths.length === 0 && has('-o', '--only') ? [] : takes, paths },
  ];
}

function planReset({ has, paths }: Arguments): Effect[] {
  if (has('--hard')) return [discard(TRACKED, [])];
  if (has('--merge')) return [discard(['staged'], [])];
  const files = paths.filter((path) => path !== 'HEAD');
  return when(!has('--soft', '--keep'), { effect: 'unstage', takes: ['staged'], paths: files });
}

function planRestore({ has, paths }: Arguments): Effect[] {
  if (paths.length === 0) return [];
  const isStaged = has('-S', '--staged');
  if (isStaged && !has('-W', '--worktree')) {
    return [{ effect: 'unstage', takes: ['staged'], paths }];
  }
  return [discard(isStaged || has('-s', '--source') ? TRACKED : ['unstaged'], paths)];
}

/** Without `--`, the first word is either a revision or a path. */
function planCheckout({ has, before, after }: Arguments): Effect[] {
  if (after.length > 0) return [discard(before.length > 0 ? TRACKED : ['unstaged'], after)];
  if (before.length > 1) return [discard(TRACKED, before)];
  if (has('-f', '--force')) return [discard(TRACKED, [])];
  if (before.length === 0 || has('-b', '-B', '--orphan', '--detach')) return [];
  // No branch begins with a dot.
  return [{ ...discard(['unstaged'], before), isVague: !before[0]?.startsWith('.') }];
}

function planStash({ has, before: [action = 'push', ...rest], after }: Arguments): Effect[] {
  if (action !== 'push' && action !== 'save') return [];
  const takes: GitChange[] = [
    ...when(!has('-k', '--keep-index'), 'staged' as const),
    ...when(!has('-S', '--staged'), 'unstaged' as const),
    ...when(has('-u', '--include-untracked', '-a', '--all'), 'untracked' as const),
  ];
  // The words after `save` are its message.
  return [{ effect: 'stash', takes, paths: action === 'save' ? [] : [...rest, ...after] }];
}

/** With `-X` it takes only ignored files, and we can't tell which those are. */
function planClean({ has, paths }: Arguments): Effect[] {
  const effect = discard(['untracked'], paths.length === 0 ? ['.'] : paths);
  return when(!has('-n'), { ...effect, isVague: has('-X', '-e', '--exclude') });
}

function planRemove({ has, paths }: Arguments): Effect[] {
  // Skip paths that can't be resolved. The others are still removed.
  const resolvedPaths = paths
    .flatMap(expandBraces)
    .filter((path) => path !== '' && isResolved(path));
  return when(resolvedPaths.length > 0 && !has('-i'), {
    effect: 'remove',
    takes: ['untracked'],
    paths: resolvedPaths,
  });
}

/** Without `--force`, Git refuses to remove a file that has changes. */
function planGitRemove(parsedArgs: Arguments): Effect[] {
  const { has, paths } = parsedArgs;
  if (has('-n', '--cached') || paths.length === 0) return [];
  return [...when(has('-f', '--force'), discard(TRACKED, paths)), ...planRemove(parsedArgs)];
}

/** Returns what a command line would do, in order, when run in the folder `start`. */
export function planGit(commands: readonly ShellCommand[], start: string | null): GitAction[] {
  const actions: GitAction[] = [];
  let canHaveFailed = false;
  for (const [command, cwd] of followFolders(commands, start)) {
    const { isConditional, setsStatus } = command;
    const alwaysRuns = !isConditional || !canHaveFailed;
    actions.push(...readCommand(command, cwd).map((each) => ({ ...each, setsStatus, alwaysRuns })));
    canHaveFailed ||= !isIncidental(command);
  }
  return actions.slice(0, MAX_ACTIONS);
}

function readCommand({ words, document }: ShellCommand, current: Cwd) {
  const [program, ...rest] =
    words[0] === 'xargs' ? [...skipFlags(words.slice(1), XARGS_VALUE_FLAG), ANY_PATH] : words;
  if (program === 'rm') {
    return planRemove(readArguments(rest)).map((each) => resolveEffectPaths(each, current));
  }
  if (program !== 'git') return [];

  const [name = '', ...args] = skipFlags(rest, GIT_FLAGS);
  const cwd = followGitFlags(rest.slice(0, -args.length - 1), current);
  const parsedArgs = readArguments(args, VALUE_LETTERS.get(name));
  if (parsedArgs.has('--dry-run', '--help', '-h')) return [];
  return (SUBCOMMANDS.get(name)?.(parsedArgs) ?? []).map((each) => ({
    ...resolveEffectPaths(each, cwd),
    ...(parsedArgs.has('-p', '--patch', '--interactive') && { isVague: true }),
    ...(each.effect === 'commit' && { title: findSubject(parsedArgs, document?.firstLine) }),
  }));
}

function resolveEffectPaths(effect: Effect, { folder, isGuessed }: Cwd) {
  const paths = effect.paths.slice(0, MAX_PATHS + 1).flatMap(expandBraces);
  if (paths.length > MAX_PATHS || !paths.every(isResolved)) {
    return { ...effect, folder, paths: [], isVague: true };
  }
  const needsFolder = paths.length === 0 || !paths.every(isAbsolute);
  const isVague = effect.isVague === true || (isGuessed && needsFolder);
  return { ...effect, folder, paths: paths.map((path) => resolvePath(path, folder)), isVague };
}

export function toSubject(line = ''): string | null {
  return cutText(line.trim(), MAX_TEXT_CHARS) || null;
}

function findSubject({ get }: Arguments, documentLine: string | undefined): string | null {
  const message = get('-m', '--message') ?? '';
  if (message === '$()' || get('-F', '--file') === '-') return toSubject(documentLine);
  const [subject = ''] = message.trim().split('\n', 1);
  return /\$[({A-Za-z_]/.test(subject) ? null : toSubject(subject);
}

/** Pairs each command with the folder it runs in. */
function followFolders(
  commands: readonly ShellCommand[],
  folder: string | null,
): [command: ShellCommand, cwd: Cwd][] {
  const start = { folder, isGuessed: false };
  const moves: { readonly subshell: string; readonly cwd: Cwd }[] = [];
  return commands.map((command) => {
    const { words, subshell = '' } = command;
    const [program, ...args] = words;
    const earlier = moves.filter((move) => subshell.startsWith(move.subshell));
    const [cwd = start, previous = start] = earlier.map((move) => move.cwd).reverse();
    if (program === 'popd' || (program === 'cd' && args[0] === '-')) {
      moves.push({ subshell, cwd: previous });
    } else if (program === 'cd' || program === 'pushd') {
      moves.push({ subshell, cwd: changeFolder(skipFlags(args)[0], cwd) });
    }
    return [command, cwd];
  });
}

function followGitFlags(flags: readonly string[], start: Cwd): Cwd {
  return flags.reduce((cwd, word, index) => {
    if (word === '-C' || word === '--work-tree') return changeFolder(flags[index + 1], cwd);
    return word.startsWith('--work-tree=')
      ? changeFolder(word.slice(word.indexOf('=') + 1), cwd)
      : cwd;
  }, start);
}

function changeFolder(path: string | undefined, { folder, isGuessed }: Cwd): Cwd {
  if (path === undefined || !isResolved(path)) return { folder, isGuessed: true };
  return {
    folder: resolvePath(path, folder).slice(0, MAX_TEXT_CHARS),
    isGuessed: isGuessed && !isAbsolute(path),
  };
}

function isResolved(path: string): boolean {
  return path.length <= MAX_PATH_CHARS && !UNRESOLVED.test(path);
}

function readArguments(words: readonly string[], valueLetters = ''): Arguments {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const flags = new Map<string, string | undefined>();
  const before: string[] = [];
  const rest = words.slice(0, end).values();
  for (const word of rest) {
    if (!word.startsWith('-')) before.push(word);
    else {
      const wordFlags = readFlags(word, valueLetters, () => rest.next().value);
      for (const [name, value] of wordFlags) flags.set(name, flags.get(name) ?? value);
    }
  }
  const after = [...words.slice(end + 1), ...when(flags.has('--pathspec-from-file'), ANY_PATH)];
  return {
    has: (...names) => names.some((name) => flags.has(name)),
    get: (...names) => names.map((name) => flags.get(name)).find(Boolean),
    before,
    after,
    paths: [...before, ...after],
  };
}

type Flag = readonly [name: string, value?: string | undefined];

/** Returns the flags of a word such as `-am`. The last one may take the next word as its value. */
function readFlags(word: string, valueLetters: string, next: () => string | undefined): Flag[] {
  if (word.startsWith('--')) {
    const [name = ''] = word.split('=', 1);
    return [[name, VALUE_FLAG.test(word) ? next() : word.slice(name.length + 1)]];
  }
  const flags: Flag[] = [];
  for (let at = 1; at < word.length; at += 1) {
    const letter = word.charAt(at);
    if (valueLetters.includes(letter)) {
      return [...flags, [`-${letter}`, word.slice(at + 1) || next()]];
    }
    flags.push([`-${letter}`]);
  }
  return flags;
}

/** Expands one pair of braces, as in `src/{a,b}.ts`. */
function expandBraces(path: string): string[] {
  const [, start = '', list = '', end = ''] = /^([^{$]*)\{([^{}]*)\}([^{]*)$/.exec(path) ?? [];
  if (!list.includes(',') || path.length > MAX_PATH_CHARS) return [path];
  return list.split(',').map((part) => start + part + end);
}
