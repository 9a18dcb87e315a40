import { cutText, ownString } from '@aepkit/utils';

import { numberAt, type Step, stringAt } from './activity.js';
import { endPoll, startPoll, trackCommand, untrackCommand } from './background.js';
import { summarizeInput } from './call-details.js';
import { setDuration } from './call-time.js';
import { findExitCode, readOutput } from './command-output.js';
import { applyExit, endCommand, startCommand } from './commands.js';
import { addCommits } from './commits.js';
import { addEdits, endEdits } from './edits.js';
import { findErrorLine, findFirstLine } from './error-line.js';
import { findFileDiffs, findPatch } from './file-diffs.js';
import { addDelegation } from './messages.js';
import { invalidateCounts } from './net-changes.js';
import { findInput, findResult } from './payloads.js';
import { holdCalls } from './phase.js';
import { type Call, NO_TESTS } from './rows.js';
import { findToolAction } from './tools.js';
import { addToTotal, findTurn } from './turns.js';
import { addChanges } from './work.js';

// These keep an activity's size bounded.
/** Beyond this, the oldest call counts as unfinished. */
const MAX_OPEN_CALLS = 100;
/** Inputs remembered for `usualMs`. An older one counts as new. */
const MAX_RECENT_DURATIONS = 40;
/** Calls that can still turn out to have failed. An older one stays completed. */
const MAX_UNCLEAR_CALLS = 100;
const MAX_UNCLEAR_ERRORS = 10;
const MAX_REASON_CHARS = 20_000;

/** Handles `tool.requested`. */
export function startCall(step: Step): void {
  if (startPoll(step)) return;
  const call = addCall(step, step.time);
  call.startEvent = step.event.id;
  // An import can add a call after its turn has ended. It isn't running, but its end may follow.
  if (step.time <= (findTurn(step)?.endedAt ?? -1)) call.outcome = 'unfinished';
  const { openCalls } = step.activity;
  openCalls.push(call);
  holdCalls(step);
  if (openCalls.length <= MAX_OPEN_CALLS) return;
  const oldest = openCalls.shift();
  if (oldest?.outcome !== 'running' && oldest?.outcome !== 'held') return;
  oldest.outcome = 'unfinished';
  step.changed({ kind: 'call', row: oldest });
}

/** Handles `tool.completed`, `tool.failed`, `tool.denied`, `x.*.tool.unfinished`. */
export function endCall(
  step: Step,
  outcome: 'completed' | 'failed' | 'denied' | 'unfinished',
): void {
  const openCall = findOpenCall(step) ?? findUnfinishedCommand(step);
  if (endPoll(step) && openCall === undefined) return;
  trackCommand(step, closeCall(step, openCall, outcome));
}

function closeCall(step: Step, openCall: Call | undefined, outcome: Call['outcome']): Call {
  const { activity, event, data, time } = step;
  const reportedMs = numberAt(data, 'duration_ms');
  // If a call's start is missing, its end creates the row.
  const call = openCall ?? addCall(step, time - (reportedMs ?? 0));
  step.changed({ kind: 'call', row: call });

  const status = stringAt(data, 'status') ?? '';
  const isFailure = outcome === 'completed' && /^(?:error|fail)/.test(status);
  const reported = isFailure ? 'failed' : outcome;
  const prior = call.outcome;
  call.outcome = mergeOutcome(prior, reported);
  // The call stays open, because its real end may still come.
  if (outcome === 'unfinished') return call;

  activity.openCalls = activity.openCalls.filter((other) => other !== call);
  call.endedAt = time;
  call.endEvent = event.id;
  if (openCall === undefined) call.ms = reportedMs;
  else setDuration(step, call, reportedMs);
  const errorLine = applyResult(step, call);

  // A denied call never ran.
  if (call.outcome !== 'denied') rememberDuration(step, call);
  addToTotal(step, call.turn, 'toolMs', call.ms ?? 0);
  // `x.*.tool.status` has already counted this failure.
  if (prior === 'failed') return call;
  if (status === 'unknown') rememberUnclear(step, call, errorLine);
  if (call.outcome === 'failed') addToTotal(step, call.turn, 'failedCalls', 1);
  return call;
}

/** Reconciles a call's reported outcome with one that a denial or a status set earlier. */
function mergeOutcome(prior: Call['outcome'], reported: Call['outcome']): Call['outcome'] {
  // Agents report a user's denial as a failure, or not at all.
  if (prior === 'denied') return reported === 'completed' ? reported : prior;
  if (prior === 'held' && reported === 'unfinished') return 'denied';
  if (prior === 'failed') return prior;
  return prior === 'completed' && reported === 'unfinished' ? prior : reported;
}

/**
 * Marks a call as denied by the user. None of its own Events says so, because `tool.denied` is
 * reserved for rules (AEP-0002 §4.1). It stays open in case the agent still reports its end.
 */
export function denyCall(step: Step, number: number | null, reason: string | undefined): void {
  const call = step.activity.openCalls.find((openCall) => openCall.number === number);
  if (call === undefined) return;
  if (call.outcome !== 'denied') call.endedAt = step.time;
  call.outcome = 'denied';
  // No other row points to the reason's Event, so this one keeps far more than usual.
  const isLong = reason !== undefined && reason.length > MAX_REASON_CHARS;
  if (reason) call.error ??= isLong ? `${cutText(reason, MAX_REASON_CHARS)}…` : reason;
  step.changed({ kind: 'call', row: call });
}

/** Finds the call that an Event ends, by its cause or else by the agent's call id. */
function findOpenCall({ activity: { openCalls }, event, data }: Step): Call | undefined {
  const callByCause = openCalls.findLast(({ startEvent }) => startEvent === event.cause);
  const id = stringAt(data, 'tool', 'call_id');
  if (callByCause !== undefined || id === null) return callByCause;
  return openCalls.findLast(({ callId }) => callId === id);
}

/** A command can end in a later turn, when its call is no longer open. */
function findUnfinishedCommand({ activity, data }: Step): Call | undefined {
  const id = stringAt(data, 'tool', 'call_id') ?? '';
  const calls = activity.background.map(({ call }) => call);
  return calls.findLast(({ callId, outcome }) => callId === id && outcome === 'unfinished');
}

/** Applies a call's result. Returns its error line if it failed, or may turn out to have. */
function applyResult(step: Step, call: Call): string | null {
  const { data } = step;
  const result = findResult(data);
  // Don't let the agent's error message replace the user's reason for a denial.
  if (call.outcome !== 'denied') {
    call.error = stringAt(data, 'error', 'message') ?? stringAt(data, 'error', 'type');
  }
  // Most calls never need their output.
  let lines: readonly string[] | undefined;
  const output = (): readonly string[] => {
    lines ??= readOutput(data);
    return lines;
  };
  const isCommand = findToolAction(call.tool) === 'command';
  const mayFail =
    call.outcome === 'failed' || (isCommand && stringAt(data, 'status') === 'unknown');
  const findLine = isCommand ? findErrorLine : findFirstLine;
  const errorLine = mayFail ? findLine(output()) : null;
  if (call.outcome === 'failed') {
    call.exitCode = findExitCode(data, output());
    call.errorLine = errorLine;
  }

  // A command edits first, and then tests or commits.
  const edits = endEdits(step, call, result);
  if (call.outcome === 'completed') addChanges(step, call, edits);
  addCommits(step, call, output);
  endCommand(step, call, output);
  // Tests can fail in a call that succeeds, as behind a pipe.
  if (call.tests === 'failed') call.errorLine ??= findErrorLine(output());
  addDelegation(step, call, result);
  return errorLine;
}

/** Codex's hooks don't always report a failure, but {@link correctCall} may learn of it later. */
function rememberUnclear(
  { activity: { unclearCalls }, data }: Step,
  call: Call,
  errorLine: string | null,
): void {
  const id = stringAt(data, 'tool', 'call_id');
  if (id === null) return;
  unclearCalls.push([id, call.number, call.turn, errorLine]);
  // Only the latest entries keep their error line, which is the bulky part.
  const older = unclearCalls.at(-MAX_UNCLEAR_ERRORS - 1);
  if (older !== undefined) older[3] = null;
  if (unclearCalls.length > MAX_UNCLEAR_CALLS) unclearCalls.shift();
}

/** Handles `x.*.tool.status`, a transcript's report of an outcome that hooks left out. */
export function correctCall(step: Step): void {
  const status = stringAt(step.data, 'status');
  const openCall = findOpenCall(step);
  if (status === 'denied') denyCall(step, openCall?.number ?? null, ownString(step.data, 'reason'));
  else if (openCall !== undefined) settleCall(step, openCall, status);
  else if (status === 'error' || status === 'success') clarifyCall(step, status);
}

/** The call stays open, because a hook may still report its result. */
function settleCall(step: Step, call: Call, status: string | null): void {
  if (call.outcome !== 'running' && call.outcome !== 'unfinished') return;
  if (status !== 'success' && status !== 'error') return;
  call.outcome = status === 'error' ? 'failed' : 'completed';
  call.endedAt = step.time;
  untrackCommand(step.activity, call.number);
  endCommand(step, call, () => []);
  step.changed({ kind: 'call', row: call });
  if (status === 'error') addToTotal(step, call.turn, 'failedCalls', 1);
}

function clarifyCall(step: Step, status: 'success' | 'error'): void {
  const { activity, data } = step;
  const id = stringAt(data, 'tool', 'call_id');
  const entry = activity.unclearCalls.find(([callId]) => callId === id);
  if (entry === undefined) return;
  activity.unclearCalls = activity.unclearCalls.filter((call) => call !== entry);
  const [_callId, number, turn, errorLine] = entry;
  untrackCommand(activity, number);
  const verdict = applyExit(step, number, status === 'error' ? 'failure' : status);
  if (status === 'error' || verdict?.removed !== undefined) invalidateCounts(activity, turn);
  if (status === 'success') {
    if (verdict !== undefined) step.changed({ kind: 'correction', row: { number, ...verdict } });
    return;
  }
  step.changed({ kind: 'correction', row: { number, outcome: 'failed', errorLine, ...verdict } });
  addToTotal(step, turn, 'failedCalls', 1);
}

function addCall(step: Step, startedAt: number): Call {
  const { activity, event, data } = step;
  const turn = findTurn(step)?.number ?? null;
  addToTotal(step, turn, 'calls', 1);
  // `addToTotal` has counted this call, so the first call has number 1.
  const number = activity.calls;

  const tool = stringAt(data, 'tool', 'name') ?? event.subject ?? '';
  const input = findInput(data);
  const diffs = findFileDiffs(tool, input);
  // A patch's file names are more informative than its first lines.
  const isPatch = diffs.length > 0 && findPatch(input) !== undefined;
  const call: Call = {
    number,
    turn,
    tool,
    text: summarizeInput(isPatch ? diffs.map(({ path }) => path).join(', ') : input),
    command: null,
    subagent: stringAt(data, 'subagent'),
    callId: stringAt(data, 'tool', 'call_id'),
    startedAt,
    endedAt: null,
    ms: null,
    outcome: 'running',
    error: null,
    errorLine: null,
    exitCode: null,
    ...NO_TESTS,
    linesAdded: null,
    linesRemoved: null,
    removed: null,
    inputDigest: stringAt(data, 'args_digest'),
    outputEvents: null,
    startEvent: null,
    endEvent: null,
  };
  addEdits(step, call, diffs);
  startCommand(step, call, input);
  step.changed({ kind: 'call', row: call });
  return call;
}

function rememberDuration({ activity }: Step, { inputDigest, ms }: Call): void {
  if (inputDigest === null) return;
  const durations = activity.recentDurations.filter(([digest]) => digest !== inputDigest);
  durations.push([inputDigest, ms]);
  activity.recentDurations = durations.slice(-MAX_RECENT_DURATIONS);
}
