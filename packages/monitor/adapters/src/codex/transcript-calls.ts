import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import {
  diffsEvent,
  exitEvent,
  type FileDiff,
  type HookEvent,
  own,
  ownCount,
  ownString,
  permissionAnswer,
  type StepParts,
  toCommandExit,
  type ToolCall,
  type TranscriptStep,
  vendorType,
  withDiffs,
} from '../kit/index.js';
import { AGENT } from './adapter.js';
import { parseItem, readDiffs } from './transcript-items.js';
import {
  type CallOutcome,
  isRejection,
  parseOutcome,
  parseStatus,
  parseWallTime,
  type ToolUse,
} from './transcript-line.js';
import { Scripts, type UnrecordedCall } from './transcript-scripts.js';

const MAX_OPEN_CALLS = 1000;
/** The id prefix for calls made by a script. Hooks use the same ids. */
const SCRIPT_CALL_PREFIX = 'exec-';

const TESTS_OR_COMMITS = /\bgit\b.{0,200}\bcommit\b|[Tt]est|spec|e2e|unit|verify/;
/** Every test runner's summary has one of these words. */
const TEST_SUMMARY = /\b(?:pass|passed|passing|ok|failed|failures)\b/i;

/** The thread that makes the calls. */
export interface Caller {
  /** Id of the latest turn. */
  readonly run: string | undefined;
  readonly subagent: string | undefined;
  /** Creates a step in that turn. */
  step(hook: string, parts: StepParts): TranscriptStep;
}

/** `key` identifies the call among its turn's steps. */
interface Call {
  readonly key: string;
  readonly tool: ToolCall;
}

interface Result {
  readonly status: string;
  readonly output: JsonValue;
  readonly ms?: number | undefined;
  readonly diffs?: readonly FileDiff[] | undefined;
}

export class ToolCalls {
  readonly scripts: Scripts = new Scripts();
  readonly #caller: Caller;
  readonly #openCalls = new BoundedMap<ToolUse & { ended?: CallOutcome & Pick<Result, 'diffs'> }>(
    MAX_OPEN_CALLS,
  );
  /** The ids of commands whose result didn't include an exit status. */
  readonly #awaitingExit = new BoundedMap<true>(MAX_OPEN_CALLS);

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  findTool(id: string): string | undefined {
    return this.#openCalls.get(id)?.name;
  }

  start(id: string, use: ToolUse, time: number): readonly TranscriptStep[] {
    if (this.scripts.handleCall(id, use, time)) return [];
    this.#openCalls.set(id, use);
    return [this.#reportStart(toCall(id, use), time)];
  }

  /** Reports a web search. The model runs these itself, so there's one line and no call id. */
  search(item: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const id = ownString(item, 'id') ?? `search-${time}`;
    const start = this.start(id, { name: 'web_search', input: own(item, 'action') ?? null }, time);
    this.#recordOutcome(id, parseOutcome(item), time);
    return [...start, ...this.end(id, null, time)];
  }

  /** Reads the event that carries a call's completed item. */
  readItem(event: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const item = own(event, 'item');
    const id = ownString(item, 'id') ?? '';
    const outcome = { ...parseOutcome(item), diffs: readDiffs(item) };
    const scriptCall = id.startsWith(SCRIPT_CALL_PREFIX) ? parseItem(item) : undefined;
    if (scriptCall === undefined) {
      const exit = this.#awaitingExit.has(id) ? this.#reportExit(item, time) : [];
      return [...exit, ...this.#recordOutcome(id, outcome, time)];
    }

    const { status = 'unknown', ms, diffs } = outcome;
    const mayBePolled = this.scripts.isPolling;
    const isAwaited = this.scripts.matchItem(scriptCall.call, status);
    const call = toCall(id, scriptCall.call);
    const reportedStart = ownCount(event, 'started_at_ms');
    const startedAt = reportedStart > 0 ? Math.min(time, reportedStart) : time - (ms ?? 0);
    const end = this.#reportEnd(call, { status, ms, diffs, output: scriptCall.output }, time);
    return [
      this.#reportStart(call, Math.max(0, startedAt)),
      ...end.slice(0, 1),
      // This must precede the status, after which the call accepts no more updates.
      ...(mayBePolled || !isAwaited ? this.#reportExit(item, time) : []),
      ...end.slice(1),
    ];
  }

  /** If a command outlives its first wait, hooks see only its last output, or no end at all. */
  #reportExit(item: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const output = ownString(item, 'aggregated_output');
    const exit = toCommandExit(own(item, 'id'), own(item, 'exit_code'), output);
    if (exit === undefined || own(item, 'status') === 'declined') return [];
    const id = `exit ${this.#stepKey(exit.task)}`;
    return [this.#caller.step('CommandExit', { id, time, event: exitEvent(AGENT, exit) })];
  }

  /** Reports an open call's result, or the calls that a finished script reveals. */
  end(id: string, output: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    if (output === undefined) return [];
    const use = this.#openCalls.get(id);
    if (use === undefined) {
      return this.scripts.end(id, output).flatMap((call) => this.#reportUnrecorded(call, time));
    }
    this.#openCalls.delete(id);
    const status = isRejection(output) ? 'declined' : (use.ended?.status ?? parseStatus(output));
    if (status === 'unknown' && use.name === 'Bash') this.#awaitingExit.set(id, true);
    return this.#reportEnd(
      toCall(id, use),
      { ms: parseWallTime(output), ...use.ended, status, output },
      time,
    );
  }

  /**
   * Saves a call's outcome, which normally precedes its result. For a command that keeps running in
   * the background or after Esc, the result comes first, so this reports the status directly.
   */
  #recordOutcome(id: string, outcome: CallOutcome, time: number): readonly TranscriptStep[] {
    const use = this.#openCalls.get(id);
    if (use !== undefined) use.ended = outcome;

    const { status } = outcome;
    const hasExited = status === 'success' || status === 'error';
    if (!hasExited || !this.#awaitingExit.has(id)) return [];
    this.#awaitingExit.delete(id);
    return [this.#reportStatus(toCall(id, { name: 'Bash', input: null }), status, time)];
  }

  #reportUnrecorded(unrecorded: UnrecordedCall, time: number): readonly TranscriptStep[] {
    const { key, name, input, startedAt } = unrecorded;
    const call = { key, tool: { name, input } };
    return [this.#reportStart(call, startedAt), ...this.#reportEnd(call, unrecorded, time)];
  }

  #reportStart({ key, tool }: Call, time: number): TranscriptStep {
    // Bypass the hook's mapping, which could open a request that it's too late to answer.
    const event: HookEvent = { type: 'tool.requested', tool };
    const members = this.#toolFields(tool);
    return this.#caller.step('PreToolUse', {
      id: `call ${this.#stepKey(key)}`,
      time,
      members,
      event,
    });
  }

  #reportEnd(call: Call, end: Result, time: number): readonly TranscriptStep[] {
    const { status, output, ms, diffs = [] } = end;
    const { tool } = call;
    const runAndCall = this.#stepKey(call.key);
    if (status === 'declined') {
      const event = permissionAnswer(tool, 'deny');
      return [this.#caller.step('PermissionReply', { id: `denial ${runAndCall}`, time, event })];
    }

    const result = this.#caller.step('PostToolUse', {
      id: `result ${runAndCall}`,
      time,
      members: { ...this.#toolFields(tool), tool_response: output },
      event: {
        type: 'tool.completed',
        tool,
        data: { result: withDiffs(output, diffs), status, duration_ms: ms },
      },
    });
    // If hooks reported this call, `result` is dropped as a duplicate. What hooks miss needs
    // separate steps: failures, line numbers, and the contents of deleted files.
    const needsStatus =
      status === 'error' || (status === 'success' && mayTestOrCommit(tool, output));
    const steps = needsStatus ? [result, this.#reportStatus(call, status, time)] : [result];
    if (diffs.every(({ change }) => change === 'added')) return steps;
    const event = diffsEvent(AGENT, { name: tool.name, call_id: call.key }, diffs);
    return [...steps, this.#caller.step('Diffs', { id: `diffs ${runAndCall}`, time, event })];
  }

  #reportStatus({ key, tool }: Call, status: string, time: number): TranscriptStep {
    const { name, call } = tool;
    const type = vendorType(AGENT, 'tool.status');
    const id = `status ${this.#stepKey(key)}`;
    // Without an id, only the live adapter can match this to an open call.
    if (call === undefined) {
      return this.#caller.step('CallStatus', { id, time, event: { type, tool, data: { status } } });
    }
    const data = { tool: { name, call_id: call }, status };
    return this.#caller.step('Status', { id, time, event: { type, subject: name, data } });
  }

  #toolFields({ call, name, input }: ToolCall): object {
    return {
      tool_use_id: call,
      agent_id: this.#caller.subagent,
      root_turn_id: this.#caller.run,
      tool_name: name,
      tool_input: input,
    };
  }

  #stepKey(key: string): string {
    return `${String(this.#caller.run)} ${key}`;
  }
}

/** Whether a command may run tests or commit. Only then is its success worth an Event. */
function mayTestOrCommit({ call, input, name }: ToolCall, output: JsonValue): boolean {
  if (call === undefined) return false;
  if (name === 'Bash' && typeof output === 'string' && TEST_SUMMARY.test(output)) return true;
  return TESTS_OR_COMMITS.test(ownString(input, 'command') ?? '');
}

function toCall(id: string, { name, input }: ToolUse): Call {
  return { key: id, tool: { name, input, call: id } };
}
