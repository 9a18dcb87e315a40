// Turns the lines of a transcript into steps: the hook calls that would have reported the same.
import {
  addedPromptEvent,
  type AgentMessage,
  branchEvent,
  errorEvent,
  type Gauges,
  hasText,
  type HookEvent,
  messageEvent,
  modelEvent,
  objects,
  OTHER_ANSWER,
  own,
  ownString,
  ownTime,
  parsePayload,
  permissionAnswer,
  type StepParts,
  type SubagentFiles,
  type TranscriptFormat,
  type TranscriptReader,
  type TranscriptStep,
  transcriptStep,
  type TranscriptTurn,
  usageEvent,
  withExit,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap, ignoreErrors } from '@aepkit/utils';

import { AGENT } from './adapter.js';
import { parseGauges } from './gauges.js';
import {
  addedTokens,
  type CallOutcome,
  isRejection,
  parseOutcome,
  parseReasoning,
  parseStatus,
  parseTokens,
  parseToolUse,
  type Tokens,
  type ToolUse,
} from './transcript-line.js';

/** Maximum number of calls without a result, and of subagents, that a reader remembers. */
const MAX_OPEN = 1000;
/**
 * A fork begins with a copy of the original session. Older versions of Codex do not mark the end of
 * the copy, but write it within this many milliseconds.
 */
const COPY_MS = 1000;

/**
 * `codex migrate-rollouts` names turns of older versions after the line where they start. Many
 * sessions have the same names then.
 */
const MIGRATED_TURN = /^rollout-\d+$/;

/** A UUID of version 7 begins with its time. */
const TIMED_ID = /^[\da-f]{8}-[\da-f]{4}-7/;

/** Kinds of lines that are known, and say nothing about turns, calls or tokens. */
const IGNORED = new Set([
  'world_state',
  'ghost_snapshot',
  'turn_ended',
  'inter_agent_communication',
]);

/**
 * The transcripts of Codex: a file for each session, and one for each subagent.
 *
 * @example
 * const reader = transcript.createReader();
 * const steps = lines.flatMap((line) => reader.read(line) ?? []);
 */
export const transcript: TranscriptFormat = {
  folders: ['sessions', 'archived_sessions'],
  files: /^(?:\d{4}\/\d\d\/\d\d\/)?rollout-[^/]+\.jsonl(?:\.zst)?$/,
  // No hook reports that a turn has failed. `Stop` comes before other hooks can continue the turn.
  // No hook reports that a call was denied either.
  missedHooks: ['Stop', 'Interrupt', 'PermissionReply'],
  rewoundFiles: (session) => ({ folder: '../../..', ids: [`${session}_`] }),
  createReader: () => new Reader(),
};

class Reader implements TranscriptReader {
  version: string | undefined;
  isDetour = false;
  gauges: Gauges | undefined;
  #turn: TranscriptTurn | undefined;
  /** Whether `codex exec` has started the session. */
  #isOneShot = false;
  #session = '';
  /** Id of the subagent that wrote the file. */
  #subagent: string | undefined;
  #cwd: string | undefined;
  #branch: string | undefined;
  readonly #subagents = new BoundedMap<true>(MAX_OPEN);
  #model: string | undefined;
  #startedAt = 0;
  /** Lines with a lower number or an earlier time are copies from the session that was forked. */
  #endOfCopy = { ordinal: 0, time: 0 };
  #run: string | undefined;
  /** Whether the agent named the turn. Older versions do not. */
  #isNamed = false;
  /** Whether the turn had a prompt, and has no end yet. */
  #isTurnOpen = false;
  #prompts = 0;
  /** Number of the latest message in its turn. Older versions give messages no ids. */
  #messages = { run: '', count: 0 };
  /** The latest text of the agent, while it may still become the answer of the turn. */
  #lastMessage: { readonly time: number; readonly text: string } | undefined;
  readonly #calls = new BoundedMap<ToolUse & { ended?: CallOutcome }>(MAX_OPEN);
  /** Tokens of the session so far, as Codex last reported them. */
  #total: Tokens | undefined;

  /** The turns of a subagent are not those of its session. */
  get turn(): TranscriptTurn | undefined {
    return this.#subagent === undefined ? this.#turn : undefined;
  }

  read(text: string): readonly TranscriptStep[] | undefined {
    const line = ignoreErrors(() => parsePayload(text));
    const type = ownString(line, 'type');
    const payload = own(line, 'payload');
    const time = ownTime(line);
    if (type === undefined || Number.isNaN(time) || time < 0) return undefined;
    if (type === 'session_meta') return this.#openSession(payload, time);
    if (this.#session === '') return undefined;

    if (time < this.#endOfCopy.time) this.#findEndOfCopy(ownString(payload, 'turn_id') ?? '');
    const ordinal = own(line, 'ordinal');
    const isCopy =
      time < this.#endOfCopy.time ||
      (typeof ordinal === 'number' && ordinal < this.#endOfCopy.ordinal);
    // Copies are read too, because they update the token totals.
    const steps = this.#steps(type, payload, time);
    if (steps === undefined) return undefined;
    if (isCopy) return this.#skipCopy();
    return this.#isOneShot ? withExit(steps) : steps;
  }

  /**
   * Ends the open turn at the last message of the agent, because older versions do not report the
   * end of a turn. If a call came after that message, the turn broke off. It then stays open, and
   * the next prompt cancels it.
   */
  end(): readonly TranscriptStep[] {
    return this.#lastMessage === undefined
      ? []
      : this.#endTurn(this.#lastMessage.time, 'Stop', createTurnEnd(this.#lastMessage.text));
  }

  /**
   * A subagent can start on a later day than its session, so the search starts above
   * `{year}/{month}/{day}`.
   */
  subagents(): SubagentFiles | undefined {
    const ids = [...this.#subagents.keys()];
    return ids.length === 0 ? undefined : { folder: '../../..', ids };
  }

  /**
   * A subagent starts to work immediately, so `COPY_MS` cannot tell its lines from the copy. Ids
   * can: the ids of its own turns were created after the id of the subagent.
   */
  #findEndOfCopy(turn: string): void {
    const id = this.#subagent ?? this.#session;
    // After an older turn, every line is a copy (`Infinity`), until a younger turn ends the copy
    // (0).
    if (TIMED_ID.test(turn) && TIMED_ID.test(id)) this.#endOfCopy.time = turn < id ? Infinity : 0;
  }

  /**
   * The first `session_meta` line describes this session. A later one with another id comes from a
   * copied session.
   */
  #openSession(meta: JsonValue | undefined, time: number): readonly TranscriptStep[] | undefined {
    const id = ownString(meta, 'id');
    if (id === undefined) return undefined;
    this.version = ownString(meta, 'cli_version') ?? this.version;
    if (this.#session !== '') {
      if (id !== (this.#subagent ?? this.#session) && this.#endOfCopy.ordinal === 0) {
        this.#endOfCopy = { ordinal: 0, time: time + COPY_MS };
      }
      return [];
    }
    this.#session = ownString(meta, 'session_id') ?? id;
    // `/review` runs in a subagent, but hooks report its turn as one of the session, with this
    // file.
    this.isDetour = own(own(meta, 'source'), 'subagent') === 'review';
    this.#subagent = this.#session === id || this.isDetour ? undefined : id;
    this.#cwd = ownString(meta, 'cwd');
    this.#branch = ownString(own(meta, 'git'), 'branch');
    this.#startedAt = time;
    this.#isOneShot = ownString(meta, 'source') === 'exec';
    const ordinal = own(meta, 'subagent_history_start_ordinal');
    if (typeof ordinal === 'number') this.#endOfCopy = { ordinal, time: 0 };
    return [];
  }

  /** Only the totals of copied lines matter: this session adds to them. */
  #skipCopy(): readonly TranscriptStep[] {
    this.gauges = undefined;
    this.#turn = undefined;
    this.#isTurnOpen = false;
    this.#run = undefined;
    this.#isNamed = false;
    this.#prompts = 0;
    this.#lastMessage = undefined;
    return [];
  }

  /** Returns undefined for a line of an unknown form. */
  #steps(
    type: string,
    payload: JsonValue | undefined,
    time: number,
  ): readonly TranscriptStep[] | undefined {
    // A line of the type `event_msg` has the type that matters in its payload.
    switch (type === 'event_msg' ? ownString(payload, 'type') : type) {
      case 'turn_context':
        return this.#changeModel(ownString(payload, 'model'), time);
      case 'thread_settings_applied':
        return this.#changeModel(ownString(own(payload, 'thread_settings'), 'model'), time);
      case 'response_item':
        return [
          ...this.#reportMessage({ kind: 'reasoning', text: parseReasoning(payload) }, time),
          ...this.#readToolItem(payload, time),
        ];
      case 'token_usage_record':
        return this.#readUsage(payload, time);
      case 'compacted':
        return this.#prompts > 0
          ? [this.#step('PostCompact', { id: `compact ${this.#session} ${time}`, time })]
          : [];
      case 'task_started':
      case 'turn_started':
        this.#turn = { isOpen: true, since: time };
        return this.#startTurn(payload);
      case 'user_message':
        return this.#readPrompt(ownString(payload, 'message'), time);
      case 'agent_message':
        return this.#rememberMessage(ownString(payload, 'message'), time);
      case 'item_completed':
        return this.#itemCompleted(own(payload, 'item'), time);
      case 'token_count':
        this.gauges = parseGauges(payload, time);
        return this.#readTotals(own(payload, 'info'), time);
      case 'turn_aborted':
        this.#turn = { isOpen: false, since: time };
        return [...this.#reportLastMessage(), ...this.#endTurn(time, 'Interrupt')];
      case 'task_complete':
      case 'turn_complete':
        this.#turn = { isOpen: false, since: time };
        return this.#finishTurn(payload, time);
      default:
        return type === 'event_msg' || IGNORED.has(type) ? [] : undefined;
    }
  }

  /** The start of a session has the first model. No hook reports `/model`. */
  #changeModel(model: string | undefined, time: number): readonly TranscriptStep[] {
    if (model === undefined || model === this.#model) return [];
    this.#model = model;
    if (this.#prompts === 0) return [];
    const id = `model ${this.#session} ${time}`;
    return [this.#step('Model', { id, time, event: modelEvent(AGENT, model) })];
  }

  #itemCompleted(item: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const type = ownString(item, 'type');
    const text = objects(own(item, 'content'))
      .map((part) => ownString(part, 'text') ?? '')
      .join('\n');
    if (type === 'UserMessage') return this.#readPrompt(text, time);
    if (type === 'AgentMessage') {
      const steps = this.#rememberMessage(text, time);
      const isAnswer = ownString(item, 'phase') !== 'commentary';
      return isAnswer ? steps : [...steps, ...this.#reportLastMessage()];
    }
    if (type === 'Plan') {
      return this.#reportMessage({ kind: 'plan', text: ownString(item, 'text') }, time);
    }
    for (const subagent of [own(item, 'receiver_thread_ids')].flat()) {
      if (typeof subagent === 'string') this.#subagents.set(subagent, true);
    }
    const call = this.#calls.get(ownString(item, 'id') ?? '');
    if (call !== undefined) call.ended = parseOutcome(item);
    return [];
  }

  #startTurn(event: JsonValue | undefined): readonly TranscriptStep[] {
    const steps = this.end();
    // The calls of a subagent belong to the turn that waits for it.
    const rootTurn = this.#subagent === undefined ? undefined : ownString(event, 'root_turn_id');
    const run = rootTurn ?? ownString(event, 'turn_id');
    this.#isNamed = run !== undefined && !MIGRATED_TURN.test(run);
    if (this.#isNamed) this.#run = run;
    return steps;
  }

  #readPrompt(prompt: string | undefined, time: number): readonly TranscriptStep[] {
    // Neither the prompt of a subagent nor text that a person adds during a turn starts a turn.
    if (this.#subagent !== undefined) return [];
    if (this.#isTurnOpen && this.#isNamed) {
      return [...this.#keepAnswer(), ...this.#addPrompt(prompt, time)];
    }
    const steps = [...this.end()];
    this.#prompts += 1;
    if (!this.#isNamed) this.#run = `${this.#session}.${this.#prompts}`;
    this.#isTurnOpen = true;
    if (this.#prompts === 1) {
      steps.push(
        this.#step('SessionStart', {
          id: `session ${this.#session}`,
          time: this.#startedAt,
          members: {
            cwd: this.#cwd,
            model: this.#model,
          },
        }),
      );
    }
    steps.push(
      this.#step('UserPromptSubmit', {
        id: `prompt ${String(this.#run)}`,
        time,
        members: { prompt },
      }),
    );
    if (this.#prompts === 1 && this.#branch !== undefined) {
      steps.push(
        this.#step('Branch', {
          id: `branch ${this.#session}`,
          time,
          event: branchEvent(AGENT, this.#branch),
        }),
      );
    }
    return steps;
  }

  #addPrompt(prompt: string | undefined, time: number): readonly TranscriptStep[] {
    if (prompt === undefined || prompt === '') return [];
    const id = `prompt ${String(this.#run)} ${time}`;
    return [this.#step('AddedPrompt', { id, time, event: addedPromptEvent(AGENT, prompt) })];
  }

  /** If a prompt waits when the model has answered, the turn continues without `Stop`. */
  #keepAnswer(): readonly TranscriptStep[] {
    if (this.#lastMessage === undefined) return [];
    const { time, text } = this.#lastMessage;
    this.#lastMessage = undefined;
    const type = `x.${AGENT}.${OTHER_ANSWER}` as const;
    const event = { type, data: { summary: text }, isContent: true };
    return [this.#step('Message', { id: `message ${String(this.#run)} ${time}`, time, event })];
  }

  #rememberMessage(text: string | undefined, time: number): readonly TranscriptStep[] {
    if (text === undefined) return [];
    // Some versions write a message in two forms.
    const steps = text === this.#lastMessage?.text ? [] : this.#reportLastMessage();
    this.#lastMessage = { time, text };
    return steps;
  }

  #reportLastMessage(): readonly TranscriptStep[] {
    const last = this.#lastMessage;
    this.#lastMessage = undefined;
    return last === undefined ? [] : this.#reportMessage({ text: last.text }, last.time);
  }

  /** Of a subagent, only the report counts. */
  #reportMessage(message: Omit<AgentMessage, 'id'>, time: number): readonly TranscriptStep[] {
    if (!hasText(message) || message.subagent !== this.#subagent) return [];
    const run = [this.#run, this.#subagent].filter(Boolean).join('.');
    const count = run === this.#messages.run ? this.#messages.count + 1 : 1;
    this.#messages = { run, count };
    const id = `${run}.${count}`;
    const event = messageEvent(AGENT, { ...message, id });
    return [this.#step('Message', { id: `message ${id}`, time, event })];
  }

  #finishTurn(event: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const message = ownString(own(event, 'error'), 'message');
    const summary = ownString(event, 'last_agent_message') ?? this.#lastMessage?.text;
    if (this.#subagent !== undefined) {
      this.#lastMessage = undefined;
      return this.#reportMessage({ kind: 'report', text: summary, subagent: this.#subagent }, time);
    }
    // A failed turn has no answer, so its last text is a message.
    const said = message === undefined ? [] : this.#reportLastMessage();
    const steps = this.#endTurn(time, 'Stop', createTurnEnd(summary, message));
    if (message === undefined || steps.length === 0) return steps;
    // No hook reports that a turn has failed.
    return [
      ...said,
      ...steps,
      this.#step('Status', {
        id: `error ${String(this.#run)}`,
        time,
        event: errorEvent(AGENT, message),
      }),
    ];
  }

  #endTurn(time: number, hook: string, event?: HookEvent): readonly TranscriptStep[] {
    this.#lastMessage = undefined;
    if (!this.#isTurnOpen) return [];
    this.#isTurnOpen = false;
    return [this.#step(hook, { id: `end ${String(this.#run)}`, time, event })];
  }

  #readToolItem(item: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const id = ownString(item, 'call_id');
    if (id === undefined) return [];
    const call = parseToolUse(item);
    if (call === undefined) return this.#endCall(id, own(item, 'output'), time);

    this.#calls.set(id, call);
    const members = this.#describeCall(id, call);
    // The mapping of the hook can open a request, but nobody can answer a past question.
    const event: HookEvent = { type: 'tool.requested', tool: { ...call, call: id } };
    return [
      ...this.#reportLastMessage(),
      this.#step('PreToolUse', { id: `call ${String(this.#run)} ${id}`, time, members, event }),
    ];
  }

  #endCall(id: string, output: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const call = this.#calls.get(id);
    if (call === undefined || output === undefined) return [];
    this.#calls.delete(id);
    const status = call.ended?.status ?? parseStatus(output);
    const { name, input } = call;
    const runAndCall = `${String(this.#run)} ${id}`;
    if (isRejection(output)) {
      const event = permissionAnswer({ name, input, call: id }, 'deny');
      return [this.#step('PermissionReply', { id: `denial ${runAndCall}`, time, event })];
    }
    // A denied call has no result. `Stop` ends it, as with hooks.
    if (status === 'declined') return [];

    const result = this.#step('PostToolUse', {
      id: `result ${runAndCall}`,
      time,
      members: { ...this.#describeCall(id, call), tool_response: output },
      event: {
        type: 'tool.completed',
        tool: { name, input, call: id },
        data: { result: output, status, duration_ms: call.ended?.ms },
      },
    });
    if (status !== 'error') return [result];

    // If hooks have reported this call, `result` is dropped as a duplicate. Hooks miss failures, so
    // the failure needs a step of its own.
    const failure: HookEvent = {
      type: `x.${AGENT}.tool.status`,
      subject: name,
      data: { tool: { name, call_id: id }, status },
    };
    return [result, this.#step('Status', { id: `status ${runAndCall}`, time, event: failure })];
  }

  /** Returns the members that both hooks of a tool call have. */
  #describeCall(id: string, { name, input }: ToolUse): object {
    return {
      tool_use_id: id,
      agent_id: this.#subagent,
      root_turn_id: this.#run,
      tool_name: name,
      tool_input: input,
    };
  }

  /** Newer versions report the tokens of each answer of the model once. */
  #readUsage(record: JsonValue | undefined, time: number): readonly TranscriptStep[] | undefined {
    const tokens = parseTokens(own(record, 'usage'));
    if (tokens === undefined) return undefined;
    this.#total = parseTokens(own(record, 'thread_token_usage')) ?? this.#total;
    return [this.#usage(tokens, time, ownString(record, 'response_id'))];
  }

  /** Older versions repeat the totals, with each answer and at other times. */
  #readTotals(info: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    const before = this.#total;
    const total = parseTokens(own(info, 'total_token_usage'));
    if (total === undefined || (total.input === before?.input && total.output === before.output)) {
      return [];
    }
    this.#total = total;
    const tokens = addedTokens(before, total) ?? parseTokens(own(info, 'last_token_usage'));
    return tokens === undefined ? [] : [this.#usage(tokens, time)];
  }

  #usage(tokens: Tokens, time: number, responseId?: string): TranscriptStep {
    // Older versions do not name a response. Then the totals after it serve as its id.
    const totals = `${this.#subagent ?? this.#session} ${this.#total?.input} ${this.#total?.output}`;
    const event = usageEvent(AGENT, { ...tokens, model: this.#model });
    return this.#step('Answer', { id: `answer ${responseId ?? totals}`, time, event });
  }

  #step(hook: string, parts: StepParts): TranscriptStep {
    const common = { session_id: this.#session, hook_event_name: hook, turn_id: this.#run };
    return transcriptStep(common, parts);
  }
}

/**
 * Returns the Event that ends a turn, with its answer or error. The mapping of the hook `Stop` has
 * neither.
 */
function createTurnEnd(summary: string | undefined, error?: string): HookEvent {
  return error === undefined
    ? { type: 'run.finished', data: { summary }, endsCalls: true }
    : { type: 'run.failed', data: { reason: 'error', error: { message: error } }, endsCalls: true };
}
