// Reads what a command line does to Git's index, to tell which changed files a commit has taken.
import { resolvePath } from './paths.js';
import { isIncidental, type ShellCommand } from './shell.js';
import { skipFlags } from './shell-wrappers.js';
import type { Exit } from './test-runs.js';

/** The effect of one command on the files that it covers. */
export interface GitAction {
  /**
   * `discard` throws changes away, `remove` deletes files without Git, and `rewind` takes commits
   * back. `status` only tells something if it finds nothing to commit.
   */
  readonly kind: 'stage' | 'unstage' | 'commit' | 'discard' | 'remove' | 'rewind' | 'status';
  /** Where it runs. Null if the session's folder is unknown. */
  readonly folder: string | null;
  /** The paths that it names, or else the files that it takes. */
  readonly covers: readonly string[] | 'all' | 'tracked' | 'staged';
  /** False if it may not have run, or may cover fewer files. */
  readonly isCertain: boolean;
  /** Number of files in a commit, if Git has printed it. */
  readonly files?: number | null | undefined;
}

/** An action whose call hasn't ended yet. */
export interface GitPlan extends GitAction, Pick<ShellCommand, 'setsStatus'> {
  /** Whether it runs whatever the commands before it do. */
  readonly alwaysRuns: boolean;
  /** Whether its output may be missing. */
  readonly isQuiet: boolean;
  /** Whether nothing follows it that could make the line fail. */
  readonly isLast: boolean;
}

/** What the output of a command line says about Git. */
export interface GitOutput {
  /** For each commit, its number of files. */
  readonly commits: readonly (number | null)[];
  readonly hasError: boolean;
  readonly isClean: boolean;
}

const MAX_ACTIONS = 20;
const MAX_PATHS = 100;
const MAX_PATH_CHARS = 500;

const GIT_FLAGS = /^(?:-[Cc]|--git-dir|--work-tree)$/;
const VALUE_FLAGS =
  /^(?:-[a-z]*[mFCct]|--(?:message|file|author|date|fixup|squash|trailer|cleanup|source|reuse-message|template))$/;
const PICKS_HUNKS = /^(?:-[pie]|--patch|--interactive|--pathspec-from-file.*)$/;
/** Only the shell or Git could say which files such a path stands for. */
const UNRESOLVED = /[$`?[{]|^:|\*.*\*/;
const EARLIER_COMMIT = /^(?:HEAD|@)[~^]|^[\da-f]{7,40}$|^(?:origin|upstream)\//;

type Effect = Pick<GitAction, 'kind' | 'covers'> | undefined;
interface Arguments {
  readonly paths: readonly string[];
  readonly has: (flag: RegExp) => boolean;
}

const named = (kind: GitAction['kind'], paths: readonly string[]): Effect =>
  paths.length === 0 ? undefined : { kind, covers: paths };

const SUBCOMMANDS = new Map<string, (given: Arguments) => Effect>([
  ['add', stage],
  ['stage', stage],
  ['rm', ({ paths }) => named('stage', paths)],
  ['mv', ({ paths }) => named('stage', paths)],
  [
    'commit',
    ({ paths, has }) =>
      named('commit', paths) ?? {
        kind: 'commit',
        covers: has(/^-[a-ln-z]*a|^--all$/) ? 'tracked' : 'staged',
      },
  ],
  ['reset', reset],
  ['restore', ({ paths, has }) => named(has(/^(?:-S|--staged)$/) ? 'unstage' : 'discard', paths)],
  ['checkout', ({ paths, has }) => (has(/^-[bB]$/) ? undefined : named('discard', paths))],
  ['status', ({ paths }) => (paths.length === 0 ? { kind: 'status', covers: 'all' } : undefined)],
]);

function stage({ paths, has }: Arguments): Effect {
  if (has(/^(?:-[nN]|--intent-to-add)$/)) return undefined;
  if (has(/^(?:-u|--update)$/) && paths.every((path) => path === '.')) {
    return { kind: 'stage', covers: 'tracked' };
  }
  return named('stage', paths) ?? { kind: 'stage', covers: 'all' };
}

function reset({ paths, has }: Arguments): Effect {
  if (paths.some((path) => EARLIER_COMMIT.test(path))) return { kind: 'rewind', covers: 'all' };
  if (has(/^--hard$/)) return { kind: 'discard', covers: 'tracked' };
  return named('unstage', paths) ?? { kind: 'unstage', covers: 'all' };
}

/** Returns what a command line is about to do, if it starts in a folder. */
export function planGit(commands: readonly ShellCommand[], start: string | null): GitPlan[] {
  const plans: GitPlan[] = [];
  const folders = followFolders(commands, start);
  let canHaveFailed = false;
  for (const [index, command] of commands.entries()) {
    const { words, isConditional, setsStatus } = command;
    const action = readAction(words, folders[index] ?? null);
    if (action !== undefined) {
      const isQuiet =
        words.some((word) => /^-[a-ln-z]*q|^--quiet$/.test(word)) ||
        commands[index + 1]?.isPiped === true;
      const isLast = setsStatus && commands.slice(index + 1).every(isIncidental);
      plans.push({
        ...action,
        setsStatus,
        isQuiet,
        isLast,
        alwaysRuns: !isConditional || !canHaveFailed,
      });
    }
    canHaveFailed ||=
      !isIncidental(command) && action?.kind !== 'stage' && action?.kind !== 'status';
  }
  return plans.slice(0, MAX_ACTIONS);
}

/** Returns the folder in which each command of a line runs. */
export function followFolders(
  commands: readonly ShellCommand[],
  start: string | null,
): (string | null)[] {
  const moves: { readonly subshell: string; readonly folder: string | null }[] = [];
  return commands.map(({ words: [program, ...args], subshell = '' }) => {
    const earlier = moves.filter((move) => subshell.startsWith(move.subshell));
    const [folder = start, previous = start] = earlier.map((move) => move.folder).reverse();
    if (program === 'popd' || (program === 'cd' && args[0] === '-')) {
      moves.push({ subshell, folder: previous });
    } else if (program === 'cd' || program === 'pushd') {
      moves.push({ subshell, folder: moveTo(skipFlags(args)[0], folder) });
    }
    return folder;
  });
}

/** Returns the subcommand of a Git command, its arguments, and its folder after any `-C`. */
export function splitGit(
  [program, ...rest]: readonly string[],
  current: string | null,
): { name: string; args: readonly string[]; folder: string | null } | undefined {
  const [name, ...args] = skipFlags(rest, GIT_FLAGS);
  if (program !== 'git' || name === undefined) return undefined;
  let folder = current;
  for (const [index, word] of rest.slice(0, -args.length - 1).entries()) {
    if (word === '-C' || word === '--work-tree') folder = moveTo(rest[index + 1], folder);
    if (word.startsWith('--work-tree=')) folder = moveTo(word.slice(word.indexOf('=') + 1), folder);
  }
  return { name, args, folder };
}

/** A folder such as `$(git rev-parse --show-toplevel)` is most likely near the current one. */
function moveTo(path: string | undefined, folder: string | null): string | null {
  if (path === undefined || UNRESOLVED.test(path) || path.length > MAX_PATH_CHARS) return folder;
  return resolvePath(path, folder);
}

function readAction(words: readonly string[], current: string | null): GitAction | undefined {
  const [program, ...rest] = words;
  const command =
    program === 'rm' ? { name: program, args: rest, folder: current } : splitGit(words, current);
  if (command === undefined) return undefined;
  const { name, args, folder } = command;

  const own = args.filter(
    (_word, index) => program === 'rm' || !VALUE_FLAGS.test(args[index - 1] ?? ''),
  );
  const has = (flag: RegExp): boolean => own.some((word) => flag.test(word));
  const paths = own.filter((word) => !word.startsWith('-') && word !== 'HEAD' && word !== '');
  const effect =
    program === 'rm' ? named('remove', paths) : SUBCOMMANDS.get(name)?.({ paths, has });
  if (effect === undefined || has(/^(?:--dry-run|--help)$/)) return undefined;

  const isVague =
    paths.length > MAX_PATHS ||
    paths.some((path) => UNRESOLVED.test(path) || path.length > MAX_PATH_CHARS);
  if (!isVague) return { ...effect, folder, isCertain: !has(PICKS_HUNKS) };
  return effect.kind === 'remove'
    ? undefined
    : { ...effect, folder, covers: 'all', isCertain: false };
}

/** Git prints `[main 1a2b3c4] Subject`. */
// eslint-disable-next-line @typescript-eslint/no-inferrable-types -- isolatedDeclarations needs it
export const COMMIT_LINE: RegExp =
  /^\[(?<branch>[^\s\]]{1,255}|detached HEAD)(?: \([^)]{1,40}\))? (?<hash>[\da-f]{7,64})\] (?<title>.*)$/;
const FILE_COUNT = /^ (\d{1,9}) files? changed/;
/** Git can print the date and the author between a commit's subject and its numbers. */
const LINES_TO_COUNT = 16;
const GIT_ERROR = /^(?:fatal|error): |^nothing (?:added )?to commit|^no changes added to commit/;

export function readGitOutput(output: readonly string[]): GitOutput {
  const commits = output.flatMap((line, index) => {
    if (!COMMIT_LINE.test(line)) return [];
    const counts = output.slice(index, index + LINES_TO_COUNT).map((each) => FILE_COUNT.exec(each));
    const count = counts.find((match) => match !== null)?.[1];
    return [count === undefined ? null : Number(count)];
  });
  return {
    commits: commits.slice(0, MAX_ACTIONS),
    hasError: output.some((line) => GIT_ERROR.test(line)),
    isClean: output.includes('nothing to commit, working tree clean'),
  };
}

/** Returns what a command line has done, or may have done. */
export function judgeGit(plans: readonly GitPlan[], output: GitOutput, exit: Exit): GitAction[] {
  const commits = plans.filter(({ kind }) => kind === 'commit');
  const hasCommittedAll = commits.length > 0 && output.commits.length >= commits.length;

  return plans.flatMap((plan): GitAction[] => {
    const { setsStatus, alwaysRuns, isQuiet, isLast, ...action } = plan;
    const hasSucceeded = exit === 'success' && setsStatus;
    if (action.kind === 'status') return output.isClean ? [action] : [];
    if (action.kind !== 'commit') {
      const hasRun = hasSucceeded || hasCommittedAll || (alwaysRuns && !output.hasError);
      return [{ ...action, isCertain: action.isCertain && hasRun }];
    }
    if (hasCommittedAll) return [{ ...action, files: output.commits[commits.indexOf(plan)] }];
    if (hasSucceeded) return [action];
    // Git announces each commit, unless it's told not to.
    const mayBeSilent = isQuiet && !(exit === 'failure' && isLast);
    return mayBeSilent || output.commits.length > 0 ? [{ ...action, isCertain: false }] : [];
  });
}
