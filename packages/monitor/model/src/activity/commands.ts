// Tracks command lines that run tests or Git. They're parsed when the call starts, because its row
// only keeps the beginning of a long line.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf, quoteWord } from '@aepkit/utils';

import {
  type BackgroundCommand,
  type Change,
  type LastCommand,
  memberAt,
  numberAt,
  type SessionActivity,
  type Step,
  stringAt,
} from './activity.js';
import { nameCommand } from './command-name.js';
import { isDetached } from './command-output.js';
import type { CommandReport } from './command-reports.js';
import { addCommitRows } from './commits.js';
import { type GitAction, planGit } from './git-commands.js';
import {
  confirmGitActions,
  findQuietCommits,
  mergeGitOutputs,
  readGitOutput,
} from './git-results.js';
import { resolvePath } from './paths.js';
import { findResult, findString } from './payloads.js';
import { type Call, NO_TESTS } from './rows.js';
import { readShellLine, type ShellLine } from './shell.js';
import {
  type Exit,
  mergeTestOutputs,
  planTests,
  readTestOutput,
  toTestResult,
} from './test-runs.js';
import { findToolAction } from './tools.js';
import { recordCommandEffects } from './work.js';

const MAX_OPEN_COMMANDS = 10;
/** The shell couldn't start the program, or it was stopped by `timeout` or a signal. */
const INCONCLUSIVE_EXIT_CODES = new Set([-1, 124, 126, 127, 129, 130, 137, 141, 143, 144]);

/** Returns the command line in a shell call's input. */
function findCommandLine(input: JsonValue | undefined): string | undefined {
  const line = typeof input === 'string' ? input : findString(input, 'command', 'cmd');
  if (line !== undefined) return line;
  const strings = (name: string): string[] =>
    elementsOf(memberAt(input, name)).filter((item) => typeof item === 'string');
  // Cline runs several lines, and fails if one of them does.
  const lines = strings('commands').map((each) => `(${each}\n)`);
  return lines.join(' && ') || strings('command').map(quoteWord).join(' ') || undefined;
}

/** Returns the commands in a call's input, and the folder they start in. */
function readCommandCall(
  input: JsonValue | undefined,
  currentFolder: string | null,
): ShellLine & { start: string | null } {
  const folder = stringAt(findString(input, 'workdir', 'cwd', 'dir_path', 'directory'));
  const start = folder === null ? currentFolder : resolvePath(folder, currentFolder);
  return { ...readShellLine(findCommandLine(input) ?? ''), start };
}

export function startCommand({ activity }: Step, call: Call, input: JsonValue | undefined): void {
  if (findToolAction(call.tool) !== 'command') return;
  const { commands, isWhole, start } = readCommandCall(input, activity.folder);
  call.command = nameCommand(commands);
  const tests = planTests({ commands, isWhole });
  const git = planGit(commands, start);
  if (tests === undefined && git.length === 0) return;

  const command = {
    call: call.number,
    tests,
    git,
    isDetached: isDetached(input),
    exit: 'unknown' as const,
  };
  activity.ledger.commands = [...activity.ledger.commands, command].slice(-MAX_OPEN_COMMANDS);
}

/** Reads a finished call's output and records its test result. */
export function endCommand(step: Step, call: Call, getOutput: () => readonly string[]): void {
  const { activity } = step;
  const command = activity.ledger.commands.find((open) => open.call === call.number);
  if (command === undefined || call.outcome === 'denied') return;
  const output = getOutput();
  command.ended = {
    time: step.time,
    // A transcript records a call's start while it may still be queued behind others.
    startedAt: step.time - Math.min(call.ms ?? 0, numberAt(step.data, 'duration_ms') ?? 0),
    call: call.number,
    turn: call.turn,
    tests: command.tests && readTestOutput(output),
    git: readGitOutput(command.git, output),
  };
  const isStillRunning = command.isDetached || isDetached(findResult(step.data), output);
  const exit = isStillRunning ? 'unknown' : classifyExit(step, call);
  Object.assign(call, applyExit(step, call.number, exit));
  // A call stays open after a transcript's status, since a hook may still deliver its output.
  const isOpen = isStillRunning || activity.openCalls.includes(call);
  if (!isOpen && stringAt(step.data, 'status') !== 'unknown') {
    activity.ledger.commands = activity.ledger.commands.filter((open) => open !== command);
  }
}

/** Applies a later report on a background command, and returns the changes to its call's row. */
export function continueCommand(
  step: Step,
  { call, task, exitCode, isComplete }: BackgroundCommand,
  output: readonly string[] | undefined,
  outputKind: CommandReport['outputKind'],
): Partial<Call> | undefined {
  const command = step.activity.ledger.commands.find((open) => open.call === call.number);
  if (command === undefined) return undefined;
  const { ended } = command;
  const earlier = outputKind === 'full' && output !== undefined ? undefined : ended;
  const testOutput = readTestOutput(output ?? []);
  const tests = {
    ...testOutput,
    isPartial:
      testOutput.isPartial || outputKind === undefined || (exitCode !== null && !isComplete),
  };
  const git = readGitOutput(command.git, output ?? []);
  command.ended = {
    ...(ended ?? { time: step.time, call: call.number, turn: call.turn }),
    startedAt: ended === undefined || task === null ? call.startedAt : ended.startedAt,
    tests: earlier?.tests ? mergeTestOutputs(earlier.tests, tests) : tests,
    git: earlier ? mergeGitOutputs(earlier.git, git) : git,
  };
  return applyExit(step, call.number, toExit(exitCode));
}

export function toExit(code: number | null): Exit {
  if (code === null || INCONCLUSIVE_EXIT_CODES.has(code)) return 'unknown';
  return code === 0 ? 'success' : 'failure';
}

function classifyExit({ data, event }: Step, { outcome, exitCode }: Call): Exit {
  const status = stringAt(data, 'status');
  if (outcome === 'failed') {
    // Without a code, the tool itself has failed, as with a timeout.
    if (exitCode === null) return event.type === 'tool.failed' ? 'unknown' : 'failure';
    return toExit(exitCode || 1);
  }
  return (status ?? 'success') === 'success' ? 'success' : 'unknown';
}

/**
 * Records a command's effects and returns the changes to its call's row. This runs again if a
 * transcript supplies an exit status that the hook left out.
 */
export function applyExit(step: Step, call: number, exit: Exit): Partial<Call> | undefined {
  const command = step.activity.ledger.commands.find((open) => open.call === call);
  if (command?.ended === undefined) return undefined;

  if (exit !== 'unknown') command.exit = exit;
  const { tests: testOutput, git: gitOutput, ...moment } = command.ended;
  const tests =
    command.tests && testOutput && toTestResult(command.tests, testOutput, command.exit);
  const git = confirmGitActions(command.git, gitOutput, command.exit);
  // Agents stash their work to see how the tests do without it.
  const isBaseline = tests !== undefined && command.git.some(({ effect }) => effect === 'stash');
  recordCommandEffects(step, moment, { tests: isBaseline ? NO_TESTS : tests, git });
  // While the call is open, a hook may still bring the output that announces its commits.
  if (!command.hasListedCommits && !step.activity.openCalls.some(({ number }) => number === call)) {
    const commits = findQuietCommits(git, gitOutput);
    addCommitRows(step, moment, commits);
    command.hasListedCommits = commits.length > 0;
  }
  const paths = listRemovedPaths(git, step.activity.folder);
  return paths.length === 0 ? tests : { ...tests, removed: paths.join('\n') };
}

/** An `rm *` that seems to empty the session's folder likely follows a `cd` in another call. */
function listRemovedPaths(actions: readonly GitAction[], folder: string | null): string[] {
  return actions
    .flatMap(({ effect, paths }) => (effect === 'remove' ? paths : []))
    .filter((path) => path !== resolvePath('*', folder));
}

export function updateLastCommand(activity: SessionActivity, { kind, row }: Change): void {
  const last = activity.lastCommand;
  if (kind === 'correction' && row.number === last?.number) {
    activity.lastCommand = toLastCommand({ ...last, ...row });
  }
  if (kind !== 'call' || row.subagent !== null || findToolAction(row.tool) !== 'command') return;
  if (last !== null && row.number !== last.number && row.startedAt < last.startedAt) return;
  if (last !== null && row.number < last.number && row.startedAt === last.startedAt) return;
  activity.lastCommand = toLastCommand(row);
}

function toLastCommand(row: LastCommand): LastCommand {
  const { number, turn, text, startedAt, outcome, errorLine, tests, testsPassed, testsFailed } =
    row;
  return { number, turn, text, startedAt, outcome, errorLine, tests, testsPassed, testsFailed };
}
