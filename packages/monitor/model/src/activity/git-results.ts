// Uses a command line's output and exit status to decide what it really did.
import { type GitAction, toSubject } from './git-commands.js';
import type { Commit } from './rows.js';
import type { Exit } from './test-runs.js';

export type ParsedCommit = Pick<Commit, 'ref' | 'branch' | 'title'>;

/** What the output of a command line says about its actions. */
export interface GitOutput {
  /** The subjects of the commits that Git has announced. */
  readonly announced: readonly (string | null)[];
  /** The commits that this command line made, as `git log --oneline` shows them. */
  readonly logged: readonly ParsedCommit[];
  readonly hasError: boolean;
}

const MAX_COMMITS = 100;

/** Git prints `[main 1a2b3c4] Subject`. */
const COMMIT_LINE =
  /^\[(?<branch>[^\s\]]{1,255}|detached HEAD)(?: \([^)]{1,40}\))? (?<hash>[\da-f]{7,64})\] (?<title>.*)$/;
const LOG_LINE = /^(?<hash>[\da-f]{7,64}) (?:\(HEAD[^)]*\) )?(?<title>.*)$/;
const ERROR =
  /^(?:fatal|error|rm): (?!failed to push)|\bcd:|no matches found|^nothing (?:added )?to commit|^no changes added to commit/;

/** Parses the output of `git commit` or, given `LOG_LINE`, of `git log --oneline`. */
export function parseCommits(
  output: readonly string[],
  pattern: RegExp = COMMIT_LINE,
): ParsedCommit[] {
  const matches = output
    .map((line) => pattern.exec(line)?.groups)
    .filter((each) => each !== undefined);
  return matches.slice(0, MAX_COMMITS).map(({ hash, branch, title }) => ({
    ref: hash ?? null,
    branch: branch ?? null,
    title: toSubject(title),
  }));
}

export function readGitOutput(actions: readonly GitAction[], output: readonly string[]): GitOutput {
  // Further down the log, the same subject would belong to an older commit.
  const commits = actions.filter(({ effect }) => effect === 'commit');
  const log = parseCommits(output, LOG_LINE).slice(0, commits.length);
  return {
    announced: parseCommits(output).map(({ title }) => title),
    logged: commits.flatMap(({ title }) => log.find((commit) => commit.title === title) ?? []),
    hasError: output.some((line) => ERROR.test(line)),
  };
}

/** Merges the findings from two consecutive parts of the output. */
export function mergeGitOutputs(a: GitOutput, b: GitOutput): GitOutput {
  return {
    announced: [...a.announced, ...b.announced].slice(0, MAX_COMMITS),
    logged: b.logged.length > 0 ? b.logged : a.logged,
    hasError: a.hasError || b.hasError,
  };
}

/** Returns the actions that have taken effect. */
export function confirmGitActions(
  actions: readonly GitAction[],
  output: GitOutput,
  exit: Exit,
): GitAction[] {
  const { announced, logged, hasError } = output;
  const commits = actions.filter(({ effect }) => effect === 'commit');
  const hasCommittedAll = commits.length > 0 && announced.length >= commits.length;

  return actions.filter(({ effect, title, setsStatus, alwaysRuns }) => {
    if (exit === 'success' && setsStatus) return true;
    if (effect !== 'commit') return alwaysRuns && !hasError && exit !== 'unknown';
    // A Git hook can reject a commit with any message, so the lack of an error proves nothing.
    return hasCommittedAll || (!hasError && logged.some((commit) => commit.title === title));
  });
}

/** Returns the commits that {@link confirmGitActions} confirmed but Git didn't announce. */
export function findQuietCommits(
  confirmedActions: readonly GitAction[],
  { announced, logged }: GitOutput,
): ParsedCommit[] {
  const titles = confirmedActions
    .filter(({ effect }) => effect === 'commit')
    .map(({ title }) => title ?? null);
  return titles
    .filter((title) => !announced.includes(title))
    .slice(0, Math.max(0, titles.length - announced.length))
    .map(
      (title) => logged.find((each) => each.title === title) ?? { ref: null, branch: null, title },
    );
}
