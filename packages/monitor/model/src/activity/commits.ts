// Records the commits and pull requests that calls create.
import { type Step, stringAt } from './activity.js';
import type { Moment } from './changed-files.js';
import { parseCommits, type ParsedCommit } from './git-results.js';
import type { Call, Commit } from './rows.js';
import { findToolAction } from './tools.js';

/** The most pull requests to record for one call. */
const MAX_PER_CALL = 100;
const MAX_CALLS = 10;

const COMMIT_COMMAND = /\bgit\b.*\b(?:commit|cherry-pick|revert)\b/;
const PULL_REQUEST_COMMAND = /\b(?:gh\s+pr|glab\s+mr)\s+create\b/;
const PULL_REQUEST_TOOL = /create_(?:pull|merge)_request$/;
const PULL_REQUEST_URL = /https:\/\/[\w.:/-]{1,300}\/(?:pull|merge_requests)\/\d{1,10}\b/g;
/** `gh` also prints a URL if the branch already has a pull request. */
const EXISTING_PULL_REQUEST = /already exists:\s*https:\S+/g;
const TITLE_FLAG = /\s(?:--title[\s=]|-t\s)\s*(?:"(?<double>[^"\n]*)"|'(?<single>[^'\n]*)')/;

type NewCommit = ParsedCommit & Partial<Pick<Commit, 'kind'>>;

/** Adds the commits and pull requests in a call's output, even if the call failed afterwards. */
export function addCommits(step: Step, call: Call, readOutput: () => readonly string[]): void {
  const command = findToolAction(call.tool) === 'command' ? (call.text ?? '') : '';
  // The row has only the beginning of a long command.
  const openCommand = step.activity.ledger.commands.find((open) => open.call === call.number);
  const mayCommit =
    COMMIT_COMMAND.test(command) || openCommand?.git.some(({ effect }) => effect === 'commit');

  const newCommits: NewCommit[] = [];
  if (mayCommit === true) newCommits.push(...parseCommits(readOutput()));
  if (PULL_REQUEST_COMMAND.test(command)) {
    newCommits.push(...findPullRequests(readOutput(), command));
  }
  if (PULL_REQUEST_TOOL.test(call.tool) && call.outcome === 'completed') {
    newCommits.push(...findPullRequests(readOutput(), '').slice(0, 1));
  }

  addCommitRows(step, { call: call.number, time: step.time }, newCommits);
}

export function addCommitRows(
  { activity, changed }: Step,
  { call, time }: Omit<Moment, 'turn'>,
  newCommits: readonly NewCommit[],
): void {
  const { ledger } = activity;
  if (newCommits.length > 0) {
    ledger.committingCalls = [...ledger.committingCalls, call].slice(-MAX_CALLS);
  }
  for (const commit of newCommits) {
    activity.commits += 1;
    changed({
      kind: 'commit',
      row: { number: activity.commits, call, time, kind: 'commit', ...commit },
    });
  }
}

function findPullRequests(output: readonly string[], command: string): NewCommit[] {
  const urls = [
    ...new Set(output.join('\n').replace(EXISTING_PULL_REQUEST, '').match(PULL_REQUEST_URL)),
  ];
  const flag = urls.length === 1 ? TITLE_FLAG.exec(command)?.groups : undefined;
  const title = stringAt(flag?.double ?? flag?.single);
  return urls
    .slice(0, MAX_PER_CALL)
    .map((ref) => ({ kind: 'pull-request', ref, branch: null, title }));
}
