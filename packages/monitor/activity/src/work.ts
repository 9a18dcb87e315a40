// Tracks the results of a turn and its session: test runs, and files that may be uncommitted.
import type { SessionActivity, Step } from './activity.js';
import {
  type ChangedFile,
  compareMoments,
  coversFile,
  type Moment,
  stateAfterEdit,
  stateAfterGit,
} from './changed-files.js';
import type { GitAction } from './git-commands.js';
import type { CommandMoment } from './ledger.js';
import { isScratch } from './net-changes.js';
import { isWithin } from './paths.js';
import type { Call, Edit, TestResult, Turn, Work } from './rows.js';

const MAX_FILES = 200;
const MAX_TEST_RUNS = 30;

/** Editing these doesn't invalidate a test result. Other `.txt` files can be build inputs. */
const DOCUMENT =
  /\.(?:md|markdown|rst|adoc)$|(?:^|[\\/])(?:README|CHANGELOG|LICEN[CS]E)(?:\.txt)?$/i;

export function addChanges(step: Step, call: Call, edits: readonly Edit[]): void {
  if (edits.length === 0) return;
  const { activity, time } = step;
  const { ledger } = activity;
  const turn = findRecentTurn(activity, call.turn);
  const moment = { time, call: call.number, turn: call.turn };

  for (const edit of edits) {
    const { path } = edit;
    if (isScratch(activity, path)) continue;
    const records = ledger.files.filter((file) => file.path === path);
    const turnRecord = records.find((file) => file.turn === call.turn);
    if (turnRecord !== undefined && compareMoments(turnRecord, moment) > 0) continue;

    const previousState = records.toSorted(compareMoments).at(-1)?.state;
    const state =
      time < ledger.committedAt ? 'settled' : stateAfterEdit(edit.change, previousState);
    const file = { path, ...moment, state };
    ledger.files = [...ledger.files.filter((each) => each !== turnRecord), file];
    if (ledger.files.length > MAX_FILES) evictFile(ledger.files);
  }
  refreshTestResults(step, turn);
}

/** Evicts a record, preferably one that a later record for the same file supersedes. */
function evictFile(files: ChangedFile[]): void {
  const last = new Map(files.map((file) => [file.path, file]));
  const supersededIndex = files.findIndex((file) => last.get(file.path) !== file);
  files.splice(Math.max(0, supersededIndex), 1);
}

/** Adds what a command line has done. A second verdict on the same call replaces the first. */
export function recordCommandEffects(
  step: Step,
  moment: CommandMoment,
  { tests, git }: { readonly tests: TestResult | undefined; readonly git: readonly GitAction[] },
): void {
  const { activity } = step;
  const { ledger } = activity;
  const lastRun = ledger.testRuns.find(({ turn }) => turn === moment.turn);
  if (tests !== undefined && (lastRun === undefined || compareMoments(lastRun, moment) <= 0)) {
    const others = ledger.testRuns.filter((run) => run !== lastRun);
    ledger.testRuns = [...others, { ...tests, ...moment }]
      .sort(compareMoments)
      .slice(-MAX_TEST_RUNS);
  }

  for (const action of git) applyGit(activity, action, moment);
  refreshTestResults(step, findRecentTurn(activity, moment.turn));
}

function applyGit(activity: SessionActivity, action: GitAction, moment: Moment): void {
  const { ledger } = activity;
  const { effect, folder, paths } = action;
  const root = activity.worktree ?? activity.folder;
  const repoRoot = root !== null && folder !== null && isWithin(folder, root) ? root : folder;
  const scope = paths.length === 0 && repoRoot !== null ? { effect, paths: [repoRoot] } : action;
  for (const file of ledger.files) {
    if (compareMoments(file, moment) > 0 || !coversFile(scope, file.path)) continue;
    const state = stateAfterGit(action, file.state);
    // Discarding an edit changes the file again, which makes a test result stale.
    const isReverted = effect === 'discard' && state !== file.state;
    Object.assign(file, { state }, isReverted && { time: moment.time, call: moment.call });
  }
  if (effect === 'commit') ledger.committedAt = Math.max(ledger.committedAt, moment.time);
}

/** Returns the files that a session changed and, as far as we know, didn't commit or discard. */
export function listOpenFiles({ ledger }: SessionActivity): ChangedFile[] {
  const latest = new Map(ledger.files.toSorted(compareMoments).map((file) => [file.path, file]));
  return [...latest.values()].filter(({ state }) => state !== 'settled');
}

function refreshTestResults({ activity, changed }: Step, turn: Turn | undefined): void {
  const { files, testRuns } = activity.ledger;
  setTestResult(activity, files, testRuns.at(-1));
  if (turn === undefined) return;

  const isInTurn = (moment: Moment): boolean => moment.turn === turn.number;
  setTestResult(turn, files.filter(isInTurn), testRuns.find(isInTurn));
  changed({ kind: 'turn', row: turn });
}

function setTestResult(
  work: Work,
  files: readonly ChangedFile[],
  run: (TestResult & CommandMoment) | undefined,
): void {
  if (run === undefined) return;

  const start = { ...run, time: run.startedAt };
  const isUntested = (file: ChangedFile): boolean =>
    file.call !== run.call && compareMoments(file, start) > 0 && !DOCUMENT.test(file.path);
  const isStale = run.tests !== null && files.some(isUntested);
  work.tests = isStale ? 'stale' : run.tests;
  work.testsPassed = isStale ? null : run.testsPassed;
  work.testsFailed = isStale ? null : run.testsFailed;
}

function findRecentTurn({ recentTurns }: SessionActivity, number: number | null): Turn | undefined {
  return recentTurns.find((turn) => turn.number === number);
}
