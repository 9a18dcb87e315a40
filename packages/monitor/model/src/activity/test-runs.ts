// Decides whether a test run passed, by its exit status or, if the command line hides that, by its
// output. If neither is conclusive, there's no result. Partial output can prove a failure, but not
// a pass.
import { NO_TESTS, type TestResult } from './rows.js';
import { isIncidental, type ShellCommand, type ShellLine } from './shell.js';
import { classifyCommand, fansOut } from './test-commands.js';
import { addSummaries, findTestSummary, type TestSummary } from './test-summary.js';
import { isTruncated } from './truncation.js';

/** How a command line ended. It's `unknown` if the agent doesn't say, or if it was cut short. */
export type Exit = 'success' | 'failure' | 'unknown';

export interface TestPlan {
  /** How many commands definitely run tests. With 0, it takes a summary to count as a test run. */
  readonly runners: number;
  /** Whether the line's success implies passing tests, and its failure implies failing ones. */
  readonly showsSuccess: boolean;
  readonly showsFailure: boolean;
  /** Whether it may be stopped between two suites without its status showing that. */
  readonly mayStopEarly: boolean;
  /** How much of the output gets through its pipes. */
  readonly output: 'all' | 'end' | 'some';
  /** If only `head` or `tail` filters it: the number of lines that they let through. */
  readonly maxLines: number;
}

export interface TestOutput {
  readonly summary: TestSummary | undefined;
  /** Whether the runner was missing or found no tests. */
  readonly hasNotRun: boolean;
  /** Whether something else failed, such as another package or a coverage check. */
  readonly hasOtherFailure: boolean;
  /** Whether some output is missing or still to come. */
  readonly isPartial: boolean;
  readonly lines: number;
}

const NOT_RUN =
  /Missing script: |no test specified|Command "[\w:-]+" not found|No rule to make target|No module named '?(?:pytest|nose2)\b|(?:command|\d: \S+:) not found|^(?:No tests? (?:files )?(?:were )?found|=* ?no tests ran)|^(?:\S+ ){0,3}cd: |activate: No such file|^npm (?:ERR!|error) enoent|^Tests are skipped/;
const NO_TEST_FILES = /\[no test(?: files|s to run)\]$/;
const OTHER_FAILURE =
  /ELIFECYCLE|ERR_PNPM_|^npm (?:ERR!|error) |^error(?: Command failed|: (?:test failed|could not compile|script ".*" exited))|^g?make\S*: \*\*\*|BUILD FAIL|run failed: |(?:does not meet|not met).*threshold|threshold.* not met|Required test coverage .* not reached|KeyboardInterrupt|^(?:Terminated|Killed)$/;
/** What `echo "exit: $?"` prints after a failure. */
const ECHOED_FAILURE = /^(?:\w+[ _])?exit(?:[ _]?(?:code|status))?[:= ]+[1-9]\d*$/i;
/** Without a pipe, these may read a log of the run. */
const FILTERS = ['head', 'tail', 'grep', 'egrep', 'rg', 'sed', 'awk'];
/** Allows for the blank lines that agents trim from both ends of the output. */
const TRIMMED_LINES = 3;

/** Only output can show a failure, and nothing proves a pass. */
const UNREAD_PLAN = {
  showsSuccess: false,
  showsFailure: false,
  mayStopEarly: true,
  output: 'some',
  maxLines: 0,
} as const;

/** Analyzes a command line, or returns undefined if it doesn't run tests. */
export function planTests({ commands, isWhole }: ShellLine): TestPlan | undefined {
  const candidates = commands.filter(({ words }) => classifyCommand(words) !== 'no');
  const runners = candidates.filter(({ words }) => classifyCommand(words) === 'yes');
  const tests = runners.length > 0 ? runners : candidates;
  // The part that we haven't read may run tests too, or filter their output.
  if (!isWhole) return { ...UNREAD_PLAN, runners: runners.length };
  if (tests.length === 0) return undefined;

  const fallibleCommands = commands.filter(
    (command) => command.setsStatus && !isIncidental(command) && !runs(command, 'tee', 'tail'),
  );
  return {
    runners: runners.length,
    showsSuccess: tests.every(({ setsStatus }) => setsStatus),
    showsFailure:
      fallibleCommands.length > 0 && fallibleCommands.every((command) => tests.includes(command)),
    mayStopEarly: tests.some(
      ({ hasTimeLimit, setsStatus }) => hasTimeLimit === true && !setsStatus,
    ),
    ...analyzeFilters(commands, tests),
  };
}

function analyzeFilters(
  commands: readonly ShellCommand[],
  tests: readonly ShellCommand[],
): Pick<TestPlan, 'output' | 'maxLines'> {
  if (tests.some(({ isInBackground }) => isInBackground)) return { output: 'some', maxLines: 0 };
  const after = commands.slice(commands.findIndex((command) => tests.includes(command)));
  const filters = withoutOtherPipelines(after, tests)
    .filter((command) => (command.isPiped || runs(command, ...FILTERS)) && !tests.includes(command))
    .filter((command) => !runs(command, 'tee', 'cat') && !dropsOnlyNoise(command));
  const [firstFilter, ...otherFilters] = filters;
  if (firstFilter === undefined) return { output: 'all', maxLines: 0 };
  const limit = /^(?:head|tail) -(?:n ?)?(\d+)$/.exec(firstFilter.words.join(' '))?.[1] ?? 0;
  const hasManyRuns = tests.some(({ words, isInLoop }) => isInLoop === true || fansOut(words));
  return {
    output: !hasManyRuns && filters.every((command) => runs(command, 'tail')) ? 'end' : 'some',
    maxLines: otherFilters.length === 0 && firstFilter === after.at(-1) ? Number(limit) : 0,
  };
}

/** In `npm test | tail; git status | head`, nothing after `tail` gets to see the tests' output. */
function withoutOtherPipelines(
  commands: readonly ShellCommand[],
  tests: readonly ShellCommand[],
): readonly ShellCommand[] {
  const last = commands.findLastIndex((command) => tests.includes(command));
  const end = commands.findIndex(({ isPiped }, index) => index > last && !isPiped);
  const canPassOn = commands.some(
    (each) =>
      each.subshell !== undefined ||
      runs(each, 'tee', 'cat') ||
      (!each.isPiped && runs(each, ...FILTERS)),
  );
  return end > last + 1 && !canPassOn ? commands.slice(0, end) : commands;
}

function dropsOnlyNoise({ words }: ShellCommand): boolean {
  const line = words.join(' ');
  return (
    /^(?:e?grep|rg) (?:-[EFi] )?-[EFi]*v[EFi]* /.test(line) && !/fail|err|not ok| -m/i.test(line)
  );
}

function runs({ words: [program = ''] }: ShellCommand, ...programs: readonly string[]): boolean {
  return programs.includes(program);
}

export function readTestOutput(output: readonly string[]): TestOutput {
  const summary = findTestSummary(output);
  const lines = output.map((line) => line.trim());
  const hasLine = (pattern: RegExp): boolean => lines.some((line) => pattern.test(line));
  const saysNotRun = hasLine(NOT_RUN);
  const isEmpty = summary?.passed === 0 && !summary.hasFailures;
  return {
    summary,
    hasNotRun: isEmpty || (summary === undefined && (saysNotRun || hasLine(NO_TEST_FILES))),
    hasOtherFailure: saysNotRun || [OTHER_FAILURE, ECHOED_FAILURE].some(hasLine),
    isPartial: isTruncated(output),
    lines: output.length,
  };
}

/** Merges the findings from two consecutive parts of the output. */
export function mergeTestOutputs(a: TestOutput, b: TestOutput): TestOutput {
  const hasRun = [a, b].some(({ summary, hasNotRun }) => summary !== undefined && !hasNotRun);
  return {
    summary: a.summary && b.summary ? addSummaries(a.summary, b.summary) : (a.summary ?? b.summary),
    hasNotRun: !hasRun && (a.hasNotRun || b.hasNotRun),
    hasOtherFailure: a.hasOtherFailure || b.hasOtherFailure,
    isPartial: a.isPartial || b.isPartial,
    lines: a.lines + b.lines,
  };
}

/** Returns a call's test result, or undefined if it turned out not to be a test run. */
export function toTestResult(
  plan: TestPlan,
  output: TestOutput,
  exit: Exit,
): TestResult | undefined {
  const { summary, hasNotRun } = output;
  if (plan.runners === 0 && summary === undefined) return undefined;
  const tests = hasNotRun ? null : decideOutcome(plan, output, exit);
  if (tests === null) return NO_TESTS;

  // Counts that miss the failure or part of the run would be misleading.
  const hasCounts =
    summary !== undefined &&
    (tests === 'passed' || (summary.failed ?? 0) > 0) &&
    hasAllSummaries(plan, output);
  return hasCounts
    ? { tests, testsPassed: summary.passed, testsFailed: summary.failed }
    : { ...NO_TESTS, tests };
}

function decideOutcome(plan: TestPlan, output: TestOutput, exit: Exit): TestResult['tests'] {
  const { summary, hasOtherFailure } = output;
  const hasFailures = summary?.hasFailures === true;
  // A script can swallow the runner's status, and a passing test can print another's failure.
  if (exit === 'success' && plan.showsSuccess) return hasFailures ? null : 'passed';
  if (hasFailures) return 'failed';
  if (exit === 'failure' && plan.showsFailure && plan.runners > 0) return 'failed';

  if (summary === undefined || summary.count < plan.runners || hasOtherFailure) return null;
  return exit === 'success' && hasAllSummaries(plan, output) ? 'passed' : null;
}

function hasAllSummaries(plan: TestPlan, { summary, isPartial, lines }: TestOutput): boolean {
  if (isPartial || (plan.mayStopEarly && summary?.spread === 'suites')) return false;
  if (plan.output === 'all' || lines + TRIMMED_LINES < plan.maxLines) return true;
  if (plan.output !== 'end' || summary === undefined || summary.mayLackFailures) return false;
  // More summaries than runners: a script runs several packages, and `tail` shows only the last.
  const linesPerRun = { line: 1, lines: 2, suites: 0 }[summary.spread];
  return summary.count <= Math.max(1, plan.runners) * linesPerRun;
}
