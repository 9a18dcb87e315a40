// Follows the tool calls in a Codex transcript, from their start to their result.
import {
  type HookEvent,
  own,
  ownString,
  permissionAnswer,
  type StepParts,
  type TranscriptStep,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import { AGENT } from './adapter.js';
import {
  type CallOutcome,
  isRejection,
  parseOutcome,
  parseStatus,
  type ToolUse,
} from './transcript-line.js';

/** Maximum number of calls without a result that are remembered. */
const MAX_OPEN = 1000;

/** The thread that makes the calls. */
export interface Caller {
  /** Id of the latest turn. */
  readonly run: string | undefined;
  readonly subagent: string | undefined;
  /** Creates a step of that turn. */
  step(hook: string, parts: StepParts): TranscriptStep;
}

/** The tool calls of one thread. */
export class ToolCalls {
  readonly #caller: Caller;
  readonly #open = new BoundedMap<ToolUse & { ended?: CallOutcome }>(MAX_OPEN);
  /** Ids of the commands whose result has left open how they end. */
  readonly #unclear = new BoundedMap<true>(MAX_OPEN);

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /** Reports the start of a call. */
  start(id: string, call: ToolUse, time: number): TranscriptStep {
    this.#open.set(id, call);
    // The mapping of the hook can open a request, but nobody can answer a past question.
    const event: HookEvent = { type: 'tool.requested', tool: { ...call, call: id } };
    const members = this.#describe(id, call);
    return this.#caller.step('PreToolUse', { id: `call ${this.#name(id)}`, time, members, event });
  }

  /** Reports a search of the web. The model runs it itself, so it has one line, and no id. */
  search(item: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const id = ownString(item, 'id') ?? `search-${time}`;
    const start = this.start(id, { name: 'web_search', input: own(item, 'action') ?? null }, time);
    this.noteOutcome(id, item, time);
    return [start, ...this.end(id, null, time)];
  }

  /**
   * Notes how a call has ended, from an item that comes before its result. A command that runs on
   * in the background or after Esc has its result first. Then this reports its status.
   */
  noteOutcome(id: string, item: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const outcome = parseOutcome(item);
    const call = this.#open.get(id);
    if (call !== undefined) call.ended = outcome;

    const { status } = outcome;
    if (this.#unclear.get(id) !== true || (status !== 'success' && status !== 'error')) return [];
    this.#unclear.delete(id);
    return [this.#reportStatus({ id, name: 'Bash', status }, time)];
  }

  /** Reports the result of an open call. */
  end(id: string, output: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const call = this.#open.get(id);
    if (call === undefined || output === undefined) return [];
    this.#open.delete(id);
    const status = call.ended?.status ?? parseStatus(output);
    const { name, input } = call;
    const runAndCall = this.#name(id);
    if (isRejection(output)) {
      const event = permissionAnswer({ name, input, call: id }, 'deny');
      return [this.#caller.step('PermissionReply', { id: `denial ${runAndCall}`, time, event })];
    }
    // A denied call has no result. `Stop` ends it, as with hooks.
    if (status === 'declined') return [];

    const result = this.#caller.step('PostToolUse', {
      id: `result ${runAndCall}`,
      time,
      members: { ...this.#describe(id, call), tool_response: output },
      event: {
        type: 'tool.completed',
        tool: { name, input, call: id },
        data: { result: output, status, duration_ms: call.ended?.ms },
      },
    });
    if (status === 'unknown' && name === 'Bash') this.#unclear.set(id, true);
    if (status !== 'error') return [result];

    // If hooks have reported this call, `result` is dropped as a duplicate. Hooks miss failures, so
    // the failure needs a step of its own.
    return [result, this.#reportStatus({ id, name, status }, time)];
  }

  #reportStatus(
    { id, name, status }: Readonly<Record<'id' | 'name' | 'status', string>>,
    time: number,
  ): TranscriptStep {
    const event: HookEvent = {
      type: `x.${AGENT}.tool.status`,
      subject: name,
      data: { tool: { name, call_id: id }, status },
    };
    return this.#caller.step('Status', { id: `status ${this.#name(id)}`, time, event });
  }

  /** Returns the members that both hooks of a tool call have. */
  #describe(id: string, { name, input }: ToolUse): object {
    return {
      tool_use_id: id,
      agent_id: this.#caller.subagent,
      root_turn_id: this.#caller.run,
      tool_name: name,
      tool_input: input,
    };
  }

  #name(id: string): string {
    return `${String(this.#caller.run)} ${id}`;
  }
}
