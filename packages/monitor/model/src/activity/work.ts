// Tracks the results of a turn and its session: test runs, and the changes that make them stale.
import type { SessionActivity, Step } from './activity.js';
import { type ChangedFile, compareMoments, coversFile, type Moment } from './changed-files.js';
import type { GitAction } from './git-commands.js';
import type { CommandMoment } from './ledger.js';
import { isScratch } from './net-changes.js';
import type { Call, Edit, TestResult, Turn, Work } from './rows.js';

/** Beyond this, the oldest changed file stops making a test result stale. */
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

  for (const { path } of edits) {
    if (isScratch(activity, path)) continue;
    const turnRecord = ledger.files.find((file) => file.path === path && file.turn === call.turn);
    if (turnRecord !== undefined && compareMoments(turnRecord, moment) > 0) continue;

    ledger.files = [...ledger.files.filter((each) => each !== turnRecord), { path, ...moment }];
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

  // Discarding an edit changes the file again, which makes a test result stale.
  const discards = git.filter(({ effect }) => effect === 'discard');
  for (const file of ledger.files) {
    const isReverted =
      compareMoments(file, moment) < 0 && discards.some((action) => coversFile(action, file.path));
    if (isReverted) Object.assign(file, { time: moment.time, call: moment.call });
  }
  refreshTestResults(step, findRecentTurn(activity, moment.turn));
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
