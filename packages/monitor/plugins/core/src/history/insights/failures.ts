import {
  findToolAction,
  guessProject,
  isNegativeAnswer,
  resolvePath,
  shortenPaths,
} from '@aepkit/activity';
import type { FailureFinding, Insights } from '@aepkit/api';
import { withTilde } from '@aepkit/config/folders';
import type { NotableCall } from '@aepkit/history';

import { findMissingProgram, toPattern } from './error-patterns.js';
import { type Failure, type FailureGroup, groupFailures, mostCommon } from './failure-groups.js';
import type { Place, Report } from './report.js';

/** How test runners and assertion libraries say that a test has failed. */
const FAILED_TEST = new RegExp(
  [
    String.raw`\bassert(?:ion|ing|\b)|ERR_ASSERTION|\bexpect\(|Expectation|ComparisonFailure`,
    String.raw`^\W*(?:expected|received|actual|left|right)\b[^:]{0,12}:|\bgot\b.*\bwant`,
    String.raw`\bexpected\b.*\b(?:to (?:be|equal|deeply|have|match|contain)|but was)\b`,
    String.raw`\bsnapshots?\b.*\b(?:mismatch|fail)|^Error: +(?:Not equal|Should )`,
  ].join('|'),
  'i',
);
/** A line that only names a failed test or counts them. It gives a cause only with an error. */
const TEST_RESULT =
  /^\W*(?:FAIL(?:ED|URES?)?\b|not ok\b)|^[●✕✖✗×]|\b\d+ (?:\w+ )?fail(?:ed|ing|ures?)\b/;
/** Installers and build tools begin their errors with the same marks and words as test runners. */
const RUNS_TESTS =
  /test|spec|check|verify|e2e|jest|mocha|unit|cypress|\b(?:ava|tap|tox|nox|bats)\b/i;
const NAMED_ERROR = /\w(?:Error|Exception)\b|\bE[A-Z]{5,}\b/;
/** The agent reports these as errors, but a person, a rule or another call has stopped the call. */
const NOT_RUN =
  /\b(?:interrupted|cancell?ed|aborted|rejected|denied) by (?:the )?user|\buser (?:doesn't want|rejected|denied|declined|cancell?ed)|sibling tool call|cancell?ed: parallel tool call/i;
/** Logs begin with one, which would push the error out of a narrow column. */
const TIMESTAMP = /^\[?\d[\dTZ:.,/+ -]{6,34}[\dZ]\]? (?=\S)/;
const EXIT_ON_CTRL_C = 130;

/** Finds the failures that keep coming back. */
export class RecurringFailures {
  readonly #report: Report;
  #failedCalls = 0;
  readonly #failures: Failure[] = [];
  /** By command: its failures, minus its other runs. */
  readonly #balance = new Map<string, number>();

  constructor(report: Report) {
    this.#report = report;
  }

  add(call: NotableCall): void {
    const hasFailed = call.outcome === 'failed';
    const failure = hasFailed ? toFailure(call, this.#report.placeOf(call.sessionId)) : undefined;
    if (hasFailed) this.#failedCalls += 1;
    if (failure !== undefined) this.#failures.push(failure);
    if (call.command === null) return;
    const balance = this.#balance.get(call.command) ?? 0;
    this.#balance.set(call.command, balance + (failure === undefined ? -1 : 1));
  }

  async view(): Promise<Insights['failures']> {
    const report = this.#report;
    const failsMostly = (command: string): boolean => (this.#balance.get(command) ?? 0) >= 0;
    const failures = this.#failures.sort((a, b) => a.time - b.time);
    const groups = await groupFailures(failures, failsMostly, report.pace);
    const rows = groups.slice(0, report.limit).map((group) => viewGroup(group, report));
    return { failedCalls: this.#failedCalls, groups: groups.length, rows };
  }
}

/** Returns undefined for ordinary work, and for a call whose text wasn't stored. */
function toFailure(call: NotableCall, { project, worktree }: Place): Failure | undefined {
  const { sessionId, startedAt: time, text, errorLine } = call;
  if ((text ?? errorLine) === null) return undefined;
  const missing = errorLine === null ? undefined : findMissingProgram(errorLine);
  if (missing !== undefined) {
    const line = `command not found: ${missing}`;
    return { sessionId, time, project, action: 'command', name: missing, line, pattern: missing };
  }
  if (isOrdinary(call)) return undefined;
  const line = errorLine === null ? null : shortenPaths(errorLine.replace(TIMESTAMP, ''), worktree);
  return {
    sessionId,
    time,
    project,
    ...nameCall(call, worktree),
    line,
    pattern: toPattern(line ?? ''),
  };
}

function isOrdinary({ command, text, errorLine, exitCode }: NotableCall): boolean {
  const line = errorLine ?? '';
  if (exitCode === EXIT_ON_CTRL_C || NOT_RUN.test(line)) return true;
  if (command === null) return false;
  if (FAILED_TEST.test(line)) return true;
  if (RUNS_TESTS.test(command) && TEST_RESULT.test(line) && !NAMED_ERROR.test(line)) return true;
  return isNegativeAnswer(text ?? '', { exitCode, errorLine });
}

function nameCall(call: NotableCall, worktree: string | null): Pick<Failure, 'action' | 'name'> {
  const { tool, command, text, errorLine, folder } = call;
  if (command !== null) return { action: 'command', name: command };
  const action = findToolAction(tool);
  if (text === null || (action !== 'edit' && action !== 'read')) {
    return { action: 'tool', name: tool };
  }
  // A patch lists all of its files, and its error names the one that didn't apply.
  const files = text.split(', ');
  const file = files.find((each) => errorLine?.includes(each)) ?? files[0] ?? text;
  return { action, name: nameFile(withTilde(resolvePath(file, folder)), worktree) };
}

/** Returns a path that is the same in every worktree. A session can also reach into another one. */
function nameFile(path: string, worktree: string | null): string {
  const nested = guessProject(path);
  return shortenPaths(path, nested.worktree === nested.project ? worktree : nested.worktree);
}

function viewGroup({ keys, failures }: FailureGroup, report: Report): FailureFinding {
  const names = failures.map(({ name }) => name);
  const patterns = failures.map(({ pattern }) => pattern).filter((pattern) => pattern !== '');
  const pattern = mostCommon(patterns).value;
  const lines = failures.filter((each) => each.pattern === pattern).map(({ line }) => line);
  return {
    ...report.link('failure', keys, new Set(failures.map(({ sessionId }) => sessionId))),
    action: failures[0]?.action ?? 'tool',
    name: mostCommon(names).value ?? null,
    otherNames: new Set(names).size - 1,
    error: mostCommon(lines).value ?? null,
    otherErrors: Math.max(0, new Set(patterns).size - 1),
    ...report.nameProject(mostCommon(failures.map(({ project }) => project)).value ?? null),
    failures: failures.length,
    lastAt: failures.reduce((last, { time }) => Math.max(last, time), 0),
  };
}
