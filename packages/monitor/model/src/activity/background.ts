// A polled or background command counts as one call. Its polls get no rows of their own: their
// output and the exit status are added to the call that launched it.
import { type BackgroundCommand, type SessionActivity, type Step, stringAt } from './activity.js';
import { readOutput } from './command-output.js';
import {
  type CommandReport,
  findLaunchedTask,
  findPolledTask,
  readReport,
} from './command-reports.js';
import { continueCommand, toExit } from './commands.js';
import { addCommits } from './commits.js';
import { findErrorLine } from './error-line.js';
import { invalidateCountsForRow } from './net-changes.js';
import { findInput, findString } from './payloads.js';
import type { Call } from './rows.js';
import { findToolAction } from './tools.js';
import { isTruncated } from './truncation.js';
import { addToTotal } from './turns.js';

/** An older background command gets no more output, and no status. */
const MAX_COMMANDS = 10;
const MAX_POLLS = 10;
/** Polls with output, for one command. Beyond this, its output lacks the beginning. */
const MAX_OUTPUT_EVENTS = 100;
/** Codex waits at least this long for a command before it starts to poll. */
const MIN_POLLED_MS = 250;

/** Keeps tracking a closed or unfinished call if its command may still report output. */
export function trackCommand({ activity, data, event }: Step, call: Call): void {
  if (findToolAction(call.tool) !== 'command') return;
  untrackCommand(activity, call.number);
  const task = call.outcome === 'completed' ? findLaunchedTask(data) : undefined;
  // If Codex polled a command, its hook only reports the last part of the output.
  const mayBePartial = stringAt(data, 'status') === 'unknown' && (call.ms ?? 0) >= MIN_POLLED_MS;
  if (task === undefined && !mayBePartial && call.outcome !== 'unfinished') return;

  const command = register(activity, call, task);
  const { outputKind, text } = task === undefined ? {} : readReport(data);
  if (outputKind === undefined) return;
  call.outputEvents = JSON.stringify([event.id]);
  command.errorLine = findErrorLine(readOutput({ result: text ?? '' }));
}

export function untrackCommand(activity: SessionActivity, number: number): void {
  activity.background = activity.background.filter(({ call }) => call.number !== number);
}

function register({ background }: SessionActivity, call: Call, task?: string): BackgroundCommand {
  if (background.length >= MAX_COMMANDS) {
    const evictIndex = background.findIndex((each) => each.task === null || each.exitCode !== null);
    background.splice(Math.max(0, evictIndex), 1);
  }
  const command = { call, task: task ?? null, exitCode: null, errorLine: null, isComplete: false };
  background.push(command);
  return command;
}

/** Handles a `tool.requested`. Returns whether it's only a poll, which needs no row. */
export function startPoll({ activity, data, event }: Step): boolean {
  const tool = stringAt(data, 'tool', 'name') ?? '';
  const input = findInput(data);
  const task = findPolledTask(tool, input);
  const command = activity.background.findLast((each) => each.task === task);
  // An import adds Codex's polls to a call that hooks have reported as a whole.
  if (command === undefined && tool !== 'write_stdin') return false;

  const callId = stringAt(data, 'tool', 'call_id');
  const poll = { startEvent: event.id, callId, of: command?.call.number ?? null };
  activity.polls = [...activity.polls, poll].slice(-MAX_POLLS);
  // What an agent types into a program has to stay visible.
  return !/[^\s\p{Cc}]/u.test(findString(input, 'chars', 'input') ?? '');
}

/** Handles a call's end. Returns whether it belongs to a poll or an already tracked command. */
export function endPoll(step: Step): boolean {
  const { activity, data, event } = step;
  const id = stringAt(data, 'tool', 'call_id');
  const matchesEvent = ({ startEvent, callId }: Pick<Call, 'startEvent' | 'callId'>): boolean =>
    startEvent === event.cause || (id !== null && callId === id);
  const poll = activity.polls.findLast(matchesEvent);
  if (poll === undefined) return activity.background.some(({ call }) => matchesEvent(call));
  // After `x.*.tool.unfinished`, the real end may still come.
  if (!event.type.startsWith('tool.')) return true;

  activity.polls = activity.polls.filter((other) => other !== poll);
  const command = activity.background.find(({ call }) => call.number === poll.of);
  if (command !== undefined) addReport(step, command);
  return true;
}

/** Handles `x.*.tool.exited`, which can arrive before the hook that ends the call. */
export function endTask(step: Step): void {
  const { activity, data, event } = step;
  const task = stringAt(data, 'task');
  if (task === null || readReport(data).exitCode === undefined) return;
  const openCall = activity.openCalls.findLast(
    ({ callId, outcome }) => callId === task && outcome !== 'denied',
  );
  if (openCall !== undefined) {
    activity.openCalls = activity.openCalls.filter((call) => call !== openCall);
    untrackCommand(activity, openCall.number);
    register(activity, openCall);
    openCall.endEvent = event.id;
    step.changed({ kind: 'call', row: openCall });
  }
  const command = activity.background.findLast((each) =>
    [each.task, each.call.callId].includes(task),
  );
  if (command !== undefined) addReport(step, command);
}

function addReport(step: Step, command: BackgroundCommand): void {
  if (command.isComplete) return;
  const { call } = command;
  const report = readReport(step.data);
  if (command.exitCode === null && report.exitCode !== undefined) {
    setExit(step, command, report.exitCode);
  }
  const output = report.text === undefined ? undefined : readOutput({ result: report.text });
  if (output !== undefined) addOutput(step, command, report, output);

  const verdict = continueCommand(step, command, output, report.outputKind);
  Object.assign(call, verdict);
  invalidateCountsForRow(step.activity, { kind: 'call', row: call });
  if (call.outcome === 'failed' || call.tests === 'failed') call.errorLine = command.errorLine;
  const { number, outcome, endedAt, ms, exitCode, errorLine, outputEvents } = call;
  const row = { number, outcome, endedAt, ms, exitCode, errorLine, outputEvents, ...verdict };
  step.changed({ kind: 'correction', row });
}

function setExit(step: Step, command: BackgroundCommand, exitCode: number): void {
  const { activity, time } = step;
  const { call } = command;
  command.exitCode = exitCode;
  activity.unclearCalls = activity.unclearCalls.filter(([, number]) => number !== call.number);
  if (exitCode !== 0 && call.outcome !== 'failed') addToTotal(step, call.turn, 'failedCalls', 1);
  call.outcome = exitCode === 0 ? 'completed' : 'failed';
  call.exitCode = exitCode === 0 ? null : exitCode;
  call.endedAt = Math.max(time, call.startedAt);
  // A server that ran until it was killed didn't keep anyone waiting.
  if (toExit(exitCode) === 'unknown') return;
  const ms = call.endedAt - call.startedAt;
  addToTotal(step, call.turn, 'toolMs', ms - (call.ms ?? 0));
  call.ms = ms;
}

function addOutput(
  step: Step,
  command: BackgroundCommand,
  { outputKind, text }: CommandReport,
  output: readonly string[],
): void {
  const { call, errorLine, exitCode } = command;
  command.isComplete = exitCode !== null && outputKind !== undefined && !isTruncated(output);
  if (text === '') return;

  const ids = outputKind === 'full' ? [] : (JSON.parse(call.outputEvents ?? '[]') as string[]);
  call.outputEvents = JSON.stringify([...ids, step.event.id].slice(-MAX_OUTPUT_EVENTS));
  command.errorLine = findErrorLine(outputKind === 'full' ? output : [errorLine ?? '', ...output]);
  // A report with the full output repeats the commits from earlier reports.
  if (outputKind === 'delta' || !step.activity.ledger.committingCalls.includes(call.number)) {
    addCommits(step, call, () => output);
  }
}
