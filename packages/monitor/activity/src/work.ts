// Sums up what came of a turn and of its session: tests, changed files and commits.
import { groupBy } from '@aepkit/utils';

import type { SessionActivity, Step } from './activity.js';
import {
  applyGitStep,
  type ChangedFile,
  compareMoments,
  isPending,
  isWithin,
  type Moment,
} from './changed-files.js';
import type { GitAction } from './git-commands.js';
import { sumLines } from './patches.js';
import type { Call, Edit, TestResult, Turn, Work } from './rows.js';

const MAX_FILES = 200;
const MAX_TEST_RUNS = 30;
const MAX_GIT_STEPS = 40;

/** Outside the project, these hold scratch files, and the plans and notes of agents. */
const SCRATCH =
  /^(?:\/private)?\/(?:tmp|var\/(?:tmp|folders))\/|^(?:~|\/root|\/(?:home|Users)\/[^/]+)\/\.[^/]+\/|\\AppData\\/;

/** Adds the edits of a call that has completed. */
export function addChanges(step: Step, call: Call, edits: readonly Edit[]): void {
  if (edits.length === 0) return;
  const { activity, time } = step;
  const { ledger } = activity;
  const root = findRoot(activity);
  const turn = findTurn(activity, call.turn);
  const moment = { time, call: call.number, turn: call.turn };

  for (const edit of edits) {
    const { path } = edit;
    if (isScratch(path, root)) continue;
    const known = ledger.files.filter((file) => file.path === path);
    const ofTurn = known.find((file) => file.turn === call.turn);
    count(activity, edit, known.length === 0);
    if (turn !== undefined) count(turn, edit, ofTurn === undefined);
    if (ofTurn !== undefined && compareMoments(ofTurn, moment) > 0) continue;

    const file = toFile(edit, moment, known);
    if (time < ledger.gitForgottenAt) {
      Object.assign(file, { state: 'committed?', settledIn: call.turn });
    }
    for (const later of ledger.gitSteps) applyGitStep([file], later, root);
    ledger.files = [...ledger.files.filter((each) => each !== ofTurn), file];
    if (ledger.files.length > MAX_FILES) forgetFile(ledger.files);
  }
  sumUp(step, turn);
}

/** Replaces the line counts of edits that {@link addChanges} has added. */
export function recountChanges(
  step: Step,
  turnNumber: number | null,
  { before, after }: Readonly<Record<'before' | 'after', readonly Edit[]>>,
): void {
  const { activity } = step;
  const turn = findTurn(activity, turnNumber);
  const sum = (edits: readonly Edit[]) =>
    sumLines(edits.filter(({ path }) => !isScratch(path, findRoot(activity))));
  const old = sum(before);
  const now = sum(after);
  for (const work of turn === undefined ? [activity] : [activity, turn]) {
    work.linesAdded += now.linesAdded - old.linesAdded;
    work.linesRemoved += now.linesRemoved - old.linesRemoved;
  }
  sumUp(step, turn);
}

function isScratch(path: string, root: string | null): boolean {
  return SCRATCH.test(path) && root !== null && !isWithin(path, root);
}

function count(work: Work, { linesAdded, linesRemoved }: Edit, isFirst: boolean): void {
  work.changedFiles += Number(isFirst);
  work.linesAdded += linesAdded;
  work.linesRemoved += linesRemoved;
}

function toFile(
  { path, change }: Edit,
  moment: Moment,
  known: readonly ChangedFile[],
): ChangedFile {
  const before = findLatest(known.filter((file) => compareMoments(file, moment) <= 0));
  const isUntracked =
    before === undefined || before.state === 'dropped'
      ? change === 'added'
      : before.kind === 'untracked' && before.state === 'changed';
  const file = { path, ...moment, state: 'changed' } as const;
  if (change !== 'deleted') return { ...file, kind: isUntracked ? 'untracked' : 'tracked' };
  // A file that has come and gone leaves nothing to commit.
  return {
    ...file,
    kind: 'deleted',
    ...(isUntracked && { state: 'dropped', settledIn: moment.turn }),
  };
}

/** Makes room, if possible by dropping a record that a later one of its file has replaced. */
function forgetFile(files: ChangedFile[]): void {
  const last = new Map(files.map((file) => [file.path, file]));
  const replaced = files.findIndex((file) => last.get(file.path) !== file);
  files.splice(Math.max(0, replaced), 1);
}

/** Adds what a command line has done. A second verdict on the same call replaces the first. */
export function addVerdict(
  step: Step,
  moment: Moment,
  { tests, git }: { readonly tests: TestResult | undefined; readonly git: readonly GitAction[] },
): void {
  const { activity } = step;
  const { ledger } = activity;
  const before = ledger.testRuns.find(({ turn }) => turn === moment.turn);
  if (tests !== undefined && (before === undefined || compareMoments(before, moment) <= 0)) {
    const others = ledger.testRuns.filter((run) => run !== before);
    ledger.testRuns = [...others, { ...tests, ...moment }]
      .sort(compareMoments)
      .slice(-MAX_TEST_RUNS);
  }

  const steps = git.map((action) => ({ ...action, ...moment }));
  for (const each of steps) applyGitStep(ledger.files, each, findRoot(activity));
  const others = ledger.gitSteps.filter(({ call }) => call !== moment.call);
  ledger.gitSteps = [...others, ...steps].sort(compareMoments);
  const forgotten = ledger.gitSteps.splice(0, ledger.gitSteps.length - MAX_GIT_STEPS).at(-1);
  ledger.gitForgottenAt = Math.max(ledger.gitForgottenAt, forgotten?.time ?? 0);
  sumUp(step, findTurn(activity, moment.turn));
}

/**
 * Returns whether the agent has left changes to a file uncommitted. Null if that's unclear.
 *
 * @param path as in its {@link Edit}
 */
export function isUncommitted({ ledger }: SessionActivity, path: string): boolean | null {
  const file = findLatest(ledger.files.filter((each) => each.path === path));
  return file === undefined || file.state === 'committed?' ? null : isPending(file);
}

function sumUp({ activity, changed }: Step, turn: Turn | undefined): void {
  const { files, testRuns } = activity.ledger;
  const latest = [...groupBy(files, ({ path }) => path).values()].flatMap(
    (records) => findLatest(records) ?? [],
  );
  update(activity, latest, testRuns.at(-1));
  if (turn === undefined) return;

  // What later turns have committed doesn't change how this one has ended.
  const own = files
    .filter((file) => file.turn === turn.number)
    .map((file): ChangedFile =>
      file.settledIn === turn.number ? file : { ...file, state: 'changed' },
    );
  update(
    turn,
    own,
    testRuns.find((run) => run.turn === turn.number),
  );
  changed({ kind: 'turn', row: turn });
}

function update(
  work: Work,
  files: readonly ChangedFile[],
  run: (TestResult & Moment) | undefined,
): void {
  const pending = files.filter(isPending).length;
  const isCommitted =
    files.length === work.changedFiles &&
    files.some(({ state }) => state === 'committed') &&
    files.every(({ state }) => state !== 'committed?');
  work.uncommittedFiles = pending > 0 || isCommitted || work.changedFiles === 0 ? pending : null;
  if (run === undefined) return;

  const isStale = run.tests !== null && files.some((file) => compareMoments(file, run) > 0);
  work.tests = isStale ? 'stale' : run.tests;
  work.testsPassed = isStale ? null : run.testsPassed;
  work.testsFailed = isStale ? null : run.testsFailed;
}

function findLatest(files: readonly ChangedFile[]): ChangedFile | undefined {
  return files.toSorted(compareMoments).at(-1);
}

function findTurn({ recentTurns }: SessionActivity, number: number | null): Turn | undefined {
  return recentTurns.find((turn) => turn.number === number);
}

function findRoot({ worktree, folder }: SessionActivity): string | null {
  return worktree ?? folder;
}
