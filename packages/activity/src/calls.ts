// Keeps track of the uses of tools. A `Step` has the Event that is being added, and the `activity`
// that it changes: the state of its session.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf } from '@aepkit/utils';

import { memberAt, numberAt, type RecentInput, type Step, stringAt } from './activity.js';
import type { Call } from './rows.js';
import { FILE_MEMBERS } from './texts.js';
import { addToTotal, turnOf } from './turns.js';

// These limits keep an activity from growing with its session. The README says what happens beyond
// each.
const MAX_OPEN_CALLS = 100;
const MAX_UNCLEAR_CALLS = 100;
const MAX_RECENT_INPUTS = 40;
/** Members of an input that tell people what a call does, the best first. */
const DESCRIPTIVE_MEMBERS = [
  'command',
  'cmd',
  'commands',
  ...FILE_MEMBERS,
  'files',
  'pattern',
  'path',
  'dir_path',
  'query',
  'queries',
  'url',
  'prompt',
  'task',
  'question',
  'questions',
  'message',
  'description',
  'input',
];

/** Handles `tool.requested`. */
export function startCall(step: Step): void {
  const call = addCall(step, step.time);
  call.startEvent = step.event.id;
  const { openCalls } = step.activity;
  openCalls.push(call);
  if (openCalls.length <= MAX_OPEN_CALLS) return;
  const oldest = openCalls.shift();
  if (oldest?.outcome !== 'running') return;
  oldest.outcome = 'unfinished';
  step.changed({ kind: 'call', row: oldest });
}

/** Handles `tool.completed`, `tool.failed`, `tool.denied`, `x.*.tool.unfinished`. */
export function endCall(
  step: Step,
  outcome: 'completed' | 'failed' | 'denied' | 'unfinished',
): void {
  const { activity, event, data, time } = step;
  const id = stringAt(data, 'tool', 'call_id');
  const known =
    activity.openCalls.findLast(({ startEvent }) => startEvent === event.cause) ??
    (id === null ? undefined : activity.openCalls.findLast(({ callId }) => callId === id));
  const duration = numberAt(data, 'duration_ms');
  // If the start of a call is missing, its end creates the row.
  const call = known ?? addCall(step, time - (duration ?? 0));
  step.changed({ kind: 'call', row: call });
  const status = stringAt(data, 'status') ?? '';
  call.outcome = outcome === 'completed' && /^(?:error|fail)/.test(status) ? 'failed' : outcome;
  // The call stays open, because its real end may still come.
  if (outcome === 'unfinished') return;
  activity.openCalls = activity.openCalls.filter((open) => open !== call);
  call.endedAt = time;
  call.endEvent = event.id;
  call.ms = duration ?? (known === undefined ? null : Math.max(0, time - call.startedAt));
  call.resultDigest = stringAt(data, 'result_digest');
  call.error = stringAt(data, 'error', 'message') ?? stringAt(data, 'error', 'type');
  const result = memberAt(data, 'result') ?? memberAt(data, 'result_redacted');
  if (call.outcome === 'failed') call.exitCode = exitCodeOf(result, call.error);
  if (call.linesAdded === null) Object.assign(call, changedLines(result));
  const input = activity.recentInputs.find(([digest]) => digest === call.inputDigest);
  // Element 3 is how long this input took last time. A denied call has not run.
  if (input !== undefined && outcome !== 'denied') input[3] = call.ms;
  // Hooks of Codex do not always say whether a call failed. Its transcript may do so later: see
  // `failCall`.
  if (status === 'unknown' && id !== null) {
    activity.unclearCalls.push([id, call.number, call.turn]);
    if (activity.unclearCalls.length > MAX_UNCLEAR_CALLS) activity.unclearCalls.shift();
  }
  addToTotal(step, call.turn, 'toolMs', call.ms ?? 0);
  if (call.outcome === 'failed') addToTotal(step, call.turn, 'failedCalls', 1);
}

/**
 * Handles `x.*.tool.status`, with which a transcript reports a failure that the hooks of the agent
 * left out.
 */
export function failCall(step: Step): void {
  const { activity, data } = step;
  const id = stringAt(data, 'tool', 'call_id');
  const found = activity.unclearCalls.find(([callId]) => callId === id);
  if (found === undefined || stringAt(data, 'status') !== 'error') return;
  activity.unclearCalls = activity.unclearCalls.filter((call) => call !== found);
  const [, number, turn] = found;
  step.changed({ kind: 'failure', row: { number } });
  addToTotal(step, turn, 'failedCalls', 1);
}

function addCall(step: Step, startedAt: number): Call {
  const { activity, event, data } = step;
  const turn = turnOf(step)?.number ?? null;
  addToTotal(step, turn, 'calls', 1);
  const inputDigest = stringAt(data, 'args_digest');
  const [, sameInputAs, timesSeen] =
    inputDigest === null
      ? [null, null, 1]
      : noteInput(activity.recentInputs, inputDigest, activity.calls);
  const input = memberAt(data, 'args') ?? memberAt(data, 'args_redacted');
  const call: Call = {
    // `addToTotal` has already counted this call, so the first call has number 1.
    number: activity.calls,
    turn,
    tool: stringAt(data, 'tool', 'name') ?? event.subject ?? '',
    text: describeInput(input),
    subagent: stringAt(data, 'subagent'),
    callId: stringAt(data, 'tool', 'call_id'),
    startedAt,
    endedAt: null,
    ms: null,
    outcome: 'running',
    error: null,
    exitCode: null,
    ...changedLines(input),
    inputDigest,
    resultDigest: null,
    sameInputAs,
    timesSeen,
    startEvent: null,
    endEvent: null,
  };
  step.changed({ kind: 'call', row: call });
  return call;
}

/** Counts an input and makes it the latest. */
function noteInput(inputs: RecentInput[], digest: string, call: number): RecentInput {
  const at = inputs.findIndex(([known]) => known === digest);
  const [known] = at < 0 ? [] : inputs.splice(at, 1);
  const [, first, times, ms] = known ?? [digest, call, 0, null];
  const input: RecentInput = [digest, first, times + 1, ms];
  inputs.push(input);
  if (inputs.length > MAX_RECENT_INPUTS) inputs.shift();
  return input;
}

/** Returns the member of an input that says most: a command, a file, a query. */
function describeInput(input: JsonValue | undefined): string | null {
  // Without a path, `stringAt` cuts the string itself to the length for rows.
  if (typeof input === 'string') return stringAt(input);
  for (const name of DESCRIPTIVE_MEMBERS) {
    const value = memberAt(input, name);
    if (typeof value === 'string' && value !== '') return stringAt(value);
    if (!Array.isArray(value)) continue;
    // `commands`, `files` and `questions` list several things. `command` lists the words of one.
    const separator = name.endsWith('s') ? '; ' : ' ';
    const parts = elementsOf(value).flatMap(
      (part) => stringAt(part) ?? stringAt(part, 'path') ?? stringAt(part, 'question') ?? [],
    );
    if (parts.length > 0) return stringAt(parts.join(separator));
  }
  return null;
}

/**
 * Claude Code and Codex report the exit code in the first lines of the output, Gemini CLI in the
 * last ones.
 */
const EXIT_CODE = /^(?:Exit code:?|Process exited with code) (\d{1,3})$/gim;

/** Returns the exit code of a command that failed, if the agent states it. */
function exitCodeOf(result: JsonValue | undefined, error: string | null): number | null {
  const codesIn = (text: unknown): number[] =>
    typeof text === 'string'
      ? Array.from(text.matchAll(EXIT_CODE), ([, code]) => Number(code))
      : [];
  // `llmContent` is the output of Gemini CLI. `stringAt` would cut off its end.
  return (
    codesIn(error ?? stringAt(result)).at(0) ??
    codesIn(memberAt(result, 'llmContent')).at(-1) ??
    null
  );
}

/**
 * Returns how many lines a tool has added to files and removed from them. Null unless its input or
 * its result says so.
 */
function changedLines(value: JsonValue | undefined): Pick<Call, 'linesAdded' | 'linesRemoved'> {
  const lines = patchIn(value);
  if (lines.length > 0) {
    const count = (sign: string): number =>
      lines.filter((line) => typeof line === 'string' && line.startsWith(sign)).length;
    return { linesAdded: count('+'), linesRemoved: count('-') };
  }
  // Gemini CLI counts the lines itself.
  const counts = memberAt(value, 'returnDisplay', 'diffStat');
  return {
    linesAdded: numberAt(counts, 'model_added_lines'),
    linesRemoved: numberAt(counts, 'model_removed_lines'),
  };
}

/** Codex has a patch in the input of a call, and Claude Code in the result. */
function patchIn(value: JsonValue | undefined): readonly unknown[] {
  const command = memberAt(value, 'command');
  if (typeof command === 'string' && command.startsWith('*** Begin Patch')) {
    return command.split('\n');
  }
  const hunks = memberAt(value, 'structuredPatch');
  return Array.isArray(hunks)
    ? hunks.flatMap((hunk: JsonValue) => elementsOf(memberAt(hunk, 'lines')))
    : [];
}
