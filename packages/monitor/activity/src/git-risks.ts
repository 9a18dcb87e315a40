// Reads which uncommitted changes a command line would take, whoever made them.
import type { JsonValue } from '@aepkit/envelope';

import { readCommandCall } from './commands.js';
import { followFolders, splitGit } from './git-commands.js';
import { skipFlags } from './shell-wrappers.js';

/** How a file differs from the last commit. A tracked file can be both staged and unstaged. */
type GitChange = 'staged' | 'unstaged' | 'untracked' | 'ignored';

/** What one Git command would do to uncommitted changes. */
export interface GitRisk {
  /** `unstage` harms nothing, but changes what a later `git commit` takes. */
  readonly effect: 'discard' | 'stash' | 'stage' | 'commit' | 'unstage';
  readonly takes: readonly GitChange[];
  /** Where it runs. It may begin with `~`. */
  readonly folder: string;
  /** Git pathspecs, relative to `folder`. Without any, it covers the whole worktree. */
  readonly pathspecs: readonly string[];
  /** If a branch has this name, the command only switches to it. */
  readonly unlessBranch?: string | undefined;
}

type Risk = Omit<GitRisk, 'folder'>;

interface Arguments {
  /** Whether one of these flags is given, such as `-f` or `--force`. */
  readonly has: (...flags: string[]) => boolean;
  /** The words that aren't flags, before and after `--`. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  readonly paths: readonly string[];
}

const MAX_RISKS = 20;
const MAX_PATHSPECS = 200;
const MAX_PATHSPEC_CHARS = 500;

const TRACKED = ['staged', 'unstaged'] as const;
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

const SUBCOMMANDS = new Map<string, (given: Arguments) => Risk[]>([
  ['add', add],
  ['stage', add],
  ['commit', commit],
  ['reset', reset],
  ['restore', restore],
  ['checkout', checkout],
  ['switch', ({ has }) => when(has('-f', '--force', '--discard-changes'), discard(TRACKED, []))],
  ['stash', stash],
  ['clean', clean],
  ['rm', remove],
]);

function when<T>(condition: boolean, value: T): T[] {
  return condition ? [value] : [];
}

function discard(takes: readonly GitChange[], pathspecs: readonly string[]): Risk {
  return { effect: 'discard', takes, pathspecs };
}

function add({ has, paths }: Arguments): Risk[] {
  if (has('-n', '-N', '--intent-to-add')) return [];
  const isTrackedOnly = has('-u', '--update', '-p', '--patch');
  const takes: GitChange[] = isTrackedOnly
    ? ['unstaged']
    : ['unstaged', 'untracked', ...when(has('-f', '--force'), 'ignored' as const)];
  const takesAny = paths.length > 0 || isTrackedOnly || has('-A', '--all');
  return when(takesAny, { effect: 'stage', takes, pathspecs: paths });
}

function commit({ has, paths }: Arguments): Risk[] {
  const takesIndex = paths.length === 0 ? !has('-o', '--only') : has('-i', '--include');
  return [
    ...when<Risk>(takesIndex, { effect: 'commit', takes: ['staged'], pathspecs: [] }),
    ...when<Risk>(paths.length > 0 || has('-a', '--all'), {
      effect: 'commit',
      takes: TRACKED,
      pathspecs: paths,
    }),
  ];
}

function reset({ has, paths }: Arguments): Risk[] {
  if (has('--hard')) return [discard(TRACKED, [])];
  if (has('--merge')) return [discard(['staged'], [])];
  const pathspecs = paths.filter((path) => path !== 'HEAD');
  return when(!has('--soft', '--keep'), { effect: 'unstage', takes: ['staged'], pathspecs });
}

function restore({ has, paths }: Arguments): Risk[] {
  if (paths.length === 0) return [];
  const isStaged = has('-S', '--staged');
  if (isStaged && !has('-W', '--worktree')) {
    return [{ effect: 'unstage', takes: ['staged'], pathspecs: paths }];
  }
  return [discard(isStaged || has('-s', '--source') ? TRACKED : ['unstaged'], paths)];
}

/** Without `--`, the first word is either a revision or a path. */
function checkout({ has, before, after }: Arguments): Risk[] {
  if (after.length > 0) return [discard(before.length > 0 ? TRACKED : ['unstaged'], after)];
  if (before.length > 1) return [discard(TRACKED, before)];
  if (has('-f', '--force')) return [discard(TRACKED, [])];
  if (before.length === 0 || has('-b', '-B', '--orphan', '--detach')) return [];
  return [{ ...discard(['unstaged'], before), unlessBranch: before[0] }];
}

function stash({ has, before: [action = 'push', ...rest], after }: Arguments): Risk[] {
  if (action !== 'push' && action !== 'save') return [];
  const takes: GitChange[] = [
    ...when(!has('-k', '--keep-index'), 'staged' as const),
    ...when(!has('-S', '--staged'), 'unstaged' as const),
    ...when(has('-u', '--include-untracked', '-a', '--all'), 'untracked' as const),
    ...when(has('-a', '--all'), 'ignored' as const),
  ];
  // The words after `save` are its message.
  return [{ effect: 'stash', takes, pathspecs: action === 'save' ? [] : [...rest, ...after] }];
}

function clean({ has, paths }: Arguments): Risk[] {
  const takes: GitChange[] = [
    ...when(!has('-X'), 'untracked' as const),
    ...when(has('-x', '-X'), 'ignored' as const),
  ];
  return when(!has('-n'), discard(takes, paths.length === 0 ? ['.'] : paths));
}

/** Without `--force`, Git refuses to remove a file that has changes. */
function remove({ has, paths }: Arguments): Risk[] {
  const deletes = has('-f', '--force') && !has('-n', '--cached') && paths.length > 0;
  return when(deletes, discard(TRACKED, paths));
}

/**
 * Returns what the Git commands in the input of a shell call would do to uncommitted changes, in
 * their order. It doesn't see into scripts, aliases or `$(…)`.
 *
 * @param folder where the call starts, unless its input names a folder
 */
export function findGitRisks(input: JsonValue | undefined, folder: string): GitRisk[] {
  const { commands, start } = readCommandCall(input, folder);
  const folders = followFolders(commands, start);
  const risks = commands.flatMap(({ words }, index) => {
    const [program, ...rest] = words;
    const own = program === 'xargs' ? [...skipFlags(rest, XARGS_VALUE_FLAG), ANY_PATH] : words;
    const git = splitGit(own, folders[index] ?? null);
    if (git === undefined) return [];
    const given = readArguments(git.args, VALUE_LETTERS.get(git.name));
    const found = given.has('--dry-run', '--help', '-h') ? [] : SUBCOMMANDS.get(git.name)?.(given);
    return (found ?? []).map((risk) => ({
      ...risk,
      folder: git.folder ?? folder,
      pathspecs: risk.pathspecs.length > MAX_PATHSPECS ? [] : risk.pathspecs.flatMap(expand),
    }));
  });
  return risks.slice(0, MAX_RISKS);
}

function readArguments(words: readonly string[], valueLetters = ''): Arguments {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const flags = new Set<string>();
  const before: string[] = [];
  let isValue = false;
  for (const word of words.slice(0, end)) {
    if (isValue) isValue = false;
    else if (word.startsWith('-')) isValue = addFlags(flags, word, valueLetters);
    else before.push(word);
  }
  const after = [...words.slice(end + 1), ...when(flags.has('--pathspec-from-file'), ANY_PATH)];
  const has = (...names: string[]): boolean => names.some((name) => flags.has(name));
  return { has, before, after, paths: [...before, ...after] };
}

/** Adds the flags of a word such as `-am`. Returns whether the next word is a value. */
function addFlags(flags: Set<string>, word: string, valueLetters: string): boolean {
  if (word.startsWith('--')) {
    flags.add(word.split('=', 1)[0] ?? '');
    return VALUE_FLAG.test(word);
  }
  for (let at = 1; at < word.length; at += 1) {
    flags.add(`-${word.charAt(at)}`);
    if (valueLetters.includes(word.charAt(at))) return at === word.length - 1;
  }
  return false;
}

/** Expands one pair of braces, as in `src/{a,b}.ts`. */
function expand(path: string): string[] {
  if (path.length > MAX_PATHSPEC_CHARS) return [ANY_PATH];
  const [, start = '', list, end = ''] = /^([^{$`]*)\{([^{}$`]*)\}([^{$`]*)$/.exec(path) ?? [];
  if (list?.includes(',') === true) return list.split(',').map((part) => start + part + end);
  return [/[{$`]/.test(path) ? ANY_PATH : path];
}
