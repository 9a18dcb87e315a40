// Keeps track of the uses of tools. Most functions handle the types of Event that their comment names.
import type { JsonValue } from '@aepkit/envelope';

import { changedLines, exitCodeOf } from './call-results.js';
import { memberAt, numberAt, type Step, stringAt } from './payload.js';
import { turnOf } from './turns.js';
import type { Call } from './rows.js';

const MAX_OPEN_CALLS = 100;
const MAX_UNCLEAR_CALLS = 100;
const MAX_RECENT_INPUTS = 40;
/** Members of an input that tell people what a call does, the best first. */
const DESCRIPTIVE_MEMBERS = ['command', 'cmd', 'commands', 'file_path', 'filePath', 'files', 'notebook_path', 'path', 'pattern', 'query', 'queries', 'url', 'prompt', 'task', 'question', 'questions', 'message', 'description', 'input'];

/** `tool.requested` */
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

/** `tool.completed`, `tool.failed`, `tool.denied`, `x.*.tool.unfinished` */
export function endCall(step: Step, outcome: 'completed' | 'failed' | 'denied' | 'unfinished'): void {
  const { activity, event, data, time } = step;
  const id = stringAt(data, 'tool', 'call_id');
  const known =
    activity.openCalls.findLast(({ startEvent }) => startEvent === event.cause) ??
    (id === null ? undefined : activity.openCalls.findLast(({ callId }) => callId === id));
  const duration = numberAt(data, 'duration_ms');
  const call = known ?? addCall(step, time - (duration ?? 0));
  step.changed({ kind: 'call', row: call });
  const status = stringAt(data, 'status') ?? '';
  call.outcome = outcome === 'completed' && /^(?:error|fail)/.test(status) ? 'failed' : outcome;
  // Its end may still come: an agent can only assume that there is none.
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
  if (input !== undefined && outcome !== 'denied') input[3] = call.ms;
  if (status === 'unknown' && id !== null) {
    activity.unclearCalls.push([id, call.number, call.turn]);
    if (activity.unclearCalls.length > MAX_UNCLEAR_CALLS) activity.unclearCalls.shift();
  }
  const turn = activity.recentTurns.find(({ number }) => number === call.turn);
  for (const totals of turn === undefined ? [activity] : [activity, turn]) {
    totals.toolMs += call.ms ?? 0;
    if (call.outcome === 'failed') totals.failedCalls += 1;
  }
  if (turn !== undefined) step.changed({ kind: 'turn', row: turn });
}

/** `x.*.tool.status`: a transcript says that a call has failed, which the hooks of the agent cannot. */
export function failCall({ activity, data, changed }: Step): void {
  const id = stringAt(data, 'tool', 'call_id');
  const found = activity.unclearCalls.find(([callId]) => callId === id);
  if (found === undefined || stringAt(data, 'status') !== 'error') return;
  activity.unclearCalls = activity.unclearCalls.filter((call) => call !== found);
  const [, number, inTurn] = found;
  activity.failedCalls += 1;
  changed({ kind: 'failure', row: { number } });
  const turn = activity.recentTurns.find((each) => each.number === inTurn);
  if (turn === undefined) return;
  turn.failedCalls += 1;
  changed({ kind: 'turn', row: turn });
}

/** Ends all open calls of a turn without a report. */
export function giveUpCalls(step: Step, turn: number): void {
  for (const call of step.activity.openCalls) {
    if (call.turn !== turn || call.outcome !== 'running') continue;
    call.outcome = 'unfinished';
    step.changed({ kind: 'call', row: call });
  }
}

function addCall(step: Step, startedAt: number): Call {
  const { activity, event, data } = step;
  const turn = turnOf(step);
  activity.calls += 1;
  const inputDigest = stringAt(data, 'args_digest');
  const [, sameInputAs, timesSeen] = inputDigest === null ? [null, null, 1] : noteInput(activity.recentInputs, inputDigest, activity.calls);
  const input = memberAt(data, 'args') ?? memberAt(data, 'args_redacted');
  const call: Call = {
    number: activity.calls,
    turn: turn?.number ?? null,
    tool: stringAt(data, 'tool', 'name') ?? event.subject ?? '',
    text: describeInput(input),
    helper: stringAt(data, 'subagent'),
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
  if (turn !== undefined) {
    turn.calls += 1;
    step.changed({ kind: 'turn', row: turn });
  }
  return call;
}

type Input = [digest: string, first: number, times: number, ms: number | null];

/** Counts an input and makes it the latest. */
function noteInput(inputs: Input[], digest: string, call: number): Input {
  const at = inputs.findIndex(([known]) => known === digest);
  const [known] = at < 0 ? [] : inputs.splice(at, 1);
  const [, first, times, ms] = known ?? [digest, call, 0, null];
  const input: Input = [digest, first, times + 1, ms];
  inputs.push(input);
  if (inputs.length > MAX_RECENT_INPUTS) inputs.shift();
  return input;
}

/** Returns the member of an input that says most: a command, a file, a query. */
function describeInput(input: JsonValue | undefined): string | null {
  if (typeof input === 'string') return stringAt(input);
  for (const name of DESCRIPTIVE_MEMBERS) {
    const value = memberAt(input, name);
    // A list has the words of one command, or several commands, files or questions.
    const parts = Array.isArray(value) ? (value as readonly JsonValue[]).flatMap((part) => stringAt(part) ?? stringAt(part, 'path') ?? stringAt(part, 'question') ?? []) : undefined;
    const text = stringAt(parts?.join(name.endsWith('s') ? '; ' : ' ') ?? value);
    if (text !== null) return text;
  }
  return null;
}
