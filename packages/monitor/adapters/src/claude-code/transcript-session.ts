import {
  addedPromptEvent,
  type AgentMessage,
  branchEvent,
  exitEvent,
  findTaskExit,
  firstString,
  hasText,
  type HookEvent,
  messageEvent,
  messageText,
  modelEvent,
  nameEvent,
  objects,
  own,
  ownCount,
  ownString,
  permissionAnswer,
  rewindEvent,
  type StepParts,
  type ToolCall,
  type TranscriptStep,
  transcriptStep,
  TurnStarts,
  unannouncedPromptEvent,
  withExit,
} from '@aepkit/adapter-kit';
import type { JsonObject } from '@aepkit/envelope';
import { BoundedMap, isObject } from '@aepkit/utils';

import { AGENT, PLAN_TOOL } from './adapter.js';
import {
  findAddedPrompt,
  findInputError,
  findLineDenial,
  findParent,
  findSubagentId,
  parseUserLine,
  type UserInput,
} from './transcript-line.js';
import { findReport, findThinking } from './transcript-messages.js';
import { TokenCounter } from './transcript-tokens.js';

/** Maximum number of calls without a result that a session remembers. */
const MAX_OPEN = 1000;
/** The lines of prompts that start a turn together are written within this many milliseconds. */
const BATCH_MS = 250;
/** After a plan that clears the context, the agent leaves within this many milliseconds. */
const HANDOVER_MS = 3000;

interface Prompt extends UserInput {
  readonly uuid: string;
  readonly time: number;
  readonly run: string;
  readonly cwd: string | undefined;
  readonly branch: string | undefined;
  /** Whether it came before the end of the previous turn, as a queued one does after Esc. */
  readonly isEarly: boolean;
  /** Whether the agent has named its turn. Versions before 2.1 do not. */
  readonly isNamed: boolean;
}

/** The line in which the result of a tool call stands. */
interface ResultContext {
  readonly line: JsonObject;
  /** The result as the hook would report it, if the line has that. */
  readonly response: unknown;
  readonly time: number;
}

function createPrompt(input: UserInput, line: JsonObject, time: number): Prompt {
  const uuid = firstString(line, 'uuid') ?? '';
  const name = firstString(line, 'promptId');
  return {
    ...input,
    uuid,
    time,
    run: name ?? uuid,
    isNamed: name !== undefined,
    isEarly: false,
    cwd: firstString(line, 'cwd'),
    branch: firstString(line, 'gitBranch'),
  };
}

/**
 * Returns whether two lines are parts of one prompt. Prompts that have waited together are one
 * turn. Version 2.0 writes a line for each block of a prompt when it copies a session.
 */
function isSamePrompt(first: Prompt, next: Prompt): boolean {
  if (first.kind !== next.kind || Math.abs(next.time - first.time) >= BATCH_MS) return false;
  return next.kind === 'queued' || (next.kind === 'prompt' && !next.isNamed);
}

function isUnannounced({ kind }: Prompt): boolean {
  return kind === 'queued' || kind === 'shell' || kind === 'plan';
}

/**
 * Turns the transcript lines of one Claude Code session into the hook calls that would have
 * reported them. `isSidechain` marks a line of a subagent.
 */
export class TranscriptSession {
  /** Number of answers that were left out as copies. */
  copies = 0;
  readonly #session: string;
  #starts = new TurnStarts();
  /** Whether lines name their parents. Otherwise every prompt would look like a new beginning. */
  #isTree = false;
  #isStarted = false;
  #branch: string | undefined;
  #model: string | undefined;
  /** Id of the latest turn. */
  #run: string | undefined;
  /** `failed` means that an API error ended the turn, but a retry can still reopen it. */
  #state: 'idle' | 'open' | 'failed' = 'idle';
  /**
   * A prompt without an answer. It may be the copy of a prompt in another session, or a command
   * that needs no model.
   */
  #prompt: Prompt | undefined;
  /**
   * Whether the lines are copies from another session: resuming and forking can copy all that was
   * said.
   */
  #isCopy = false;
  /** Id of the latest copied answer. It can take several lines. */
  #copied: unknown;
  /**
   * The latest command that has run without a model. It can still make the model work, as `/goal`
   * does.
   */
  #command: Prompt | undefined;
  /** The latest text of the agent, while it may still become the answer of the turn. */
  #lastMessage: { readonly id: string; readonly time: number; readonly text: string } | undefined;
  /** Names of the tools, by id of the call. */
  readonly #calls = new BoundedMap<ToolCall>(MAX_OPEN);
  readonly #tokens = new TokenCounter((parts) => this.#step('Answer', parts));
  /** The answers of subagents that `progress` lines repeat. */
  readonly #progress = new TokenCounter((parts) => this.#step('Answer', parts));
  /** Time of the latest line. */
  #time = 0;
  /** `number` counts the changes of the name. */
  #title:
    { readonly name: string; readonly isCustom: boolean; readonly number: number } | undefined;
  /** Whether the latest turn has finished, so that only a hook can make the agent continue. */
  #hasStopped = false;
  /**
   * Esc at a plan and "Yes, clear context" write the same lines. So their steps wait: `denied` if
   * the session continues, and `left`, which claims no decision, if the agent leaves it at once.
   */
  #closedPlan:
    | { readonly time: number; readonly denied: TranscriptStep[]; readonly left: TranscriptStep[] }
    | undefined;

  constructor(session: string) {
    this.#session = session;
  }

  /** Returns undefined for a line of an unknown form. */
  read(line: JsonObject, time: number): readonly TranscriptStep[] | undefined {
    this.#time = Math.max(this.#time, time);
    this.#isTree ||= typeof line.parentUuid === 'string';
    const plan = this.#closedPlan;
    if (plan !== undefined && line.type === 'user' && parseUserLine(line) === 'interrupted') {
      const steps = this.#interrupt(time);
      const end = steps.filter(({ payload }) => payload.hook_event_name === 'Interrupt');
      plan.denied.push(...end);
      plan.left.push(...end);
      return steps.filter((step) => !end.includes(step));
    }
    const held = this.#releasePlan('denied');
    const found = this.#readLine(line, time);
    const steps = held.length === 0 ? found : [...held, ...(found ?? [])];
    // This is the entry point of `claude -p`.
    return steps !== undefined && line.entrypoint === 'sdk-cli' ? withExit(steps) : steps;
  }

  #releasePlan(outcome: 'denied' | 'left'): readonly TranscriptStep[] {
    const steps = this.#closedPlan?.[outcome] ?? [];
    this.#closedPlan = undefined;
    return steps;
  }

  #readLine(line: JsonObject, time: number): readonly TranscriptStep[] | undefined {
    const { type, uuid, message } = line;
    if (type === 'system') return this.#readSystem(line, time);
    if (type === 'attachment') return this.#readAttachment(line, time);
    if (type === 'progress') return this.#readProgress(line.data, time);
    if (type === 'queue-operation') return this.#readQueue(line, time);
    if (!isObject(message) || typeof uuid !== 'string') return undefined;
    if (type === 'assistant') return this.#readResponse(line, message, time);
    if (type !== 'user') return undefined;

    // The prompt of a subagent starts no turn. Its lines name the turn that they belong to.
    if (line.isSidechain === true) this.#run = firstString(line, 'promptId') ?? this.#run;
    const results = objects(message.content).filter((block) => block.type === 'tool_result');
    if (results.length > 0) {
      // A line has only one `toolUseResult`. With several results, it is unclear to which one it
      // belongs.
      const response = results.length === 1 ? line.toolUseResult : undefined;
      return results.flatMap((result) => this.#readResult(result, { line, response, time }));
    }
    return line.isSidechain === true ? [] : this.#readUser(line, time);
  }

  /** Reads the totals of the agent. They have no time, and count at that of the line before. */
  readTotals(line: JsonObject): readonly TranscriptStep[] {
    const leftAt = ownCount(line, 'startTime') + ownCount(line, 'totalDuration');
    const leftImmediately = leftAt - (this.#closedPlan?.time ?? 0) < HANDOVER_MS;
    const held = this.#releasePlan(leftImmediately ? 'left' : 'denied');
    const steps = this.#tokens.readTotals(line, this.#time);
    return this.#isStarted ? [...held, ...steps] : [];
  }

  /** Reports a new name. The agent repeats its titles, and that of the person comes first. */
  readTitle(line: JsonObject): readonly TranscriptStep[] {
    const name = firstString(line, 'customTitle', 'aiTitle');
    const isCustom = line.type === 'custom-title';
    const before = this.#title;
    if (name === undefined || (before?.isCustom === true && !isCustom)) return [];
    const isNew = name !== before?.name;
    this.#title = { name, isCustom, number: (before?.number ?? 0) + Number(isNew) };
    return isNew && this.#isStarted ? this.#reportTitle() : [];
  }

  #reportTitle(): readonly TranscriptStep[] {
    if (this.#title === undefined) return [];
    const id = `title ${this.#session} ${this.#title.number}`;
    const event = nameEvent(AGENT, this.#title.name);
    return [this.#step('Title', { id, time: this.#time, event })];
  }

  /** Ends what is open, because the next prompt or the end of the file has come. */
  end(): readonly TranscriptStep[] {
    const held = [...this.#progress.flush(), ...this.#releasePlan('denied')];
    return [...held, ...this.#startTurn(), ...this.#endTurn()];
  }

  /** Returns a closed plan, or the start of a turn that has no answer yet and no hook reports. */
  peek(): readonly TranscriptStep[] {
    if (this.#closedPlan !== undefined) return this.#closedPlan.denied;
    const prompt = this.#prompt;
    return prompt !== undefined && isUnannounced(prompt) ? [this.#reportPrompt(prompt)] : [];
  }

  #readQueue(line: JsonObject, time: number): readonly TranscriptStep[] {
    const notice = line.operation === 'enqueue' ? ownString(line, 'content') : undefined;
    return [
      ...this.#reportMessage(findReport(line, time), time),
      ...this.#reportExit(notice, time),
    ];
  }

  /** A notice is in the queue and then in a prompt, but some versions write only one of these. */
  #reportExit(notice: string | undefined, time: number): readonly TranscriptStep[] {
    const exit = this.#isStarted ? findTaskExit(notice ?? '') : undefined;
    if (exit === undefined) return [];
    const id = `exit ${this.#session} ${exit.task}`;
    return [this.#step('CommandExit', { id, time, event: exitEvent(AGENT, exit) })];
  }

  #readAttachment(line: JsonObject, time: number): readonly TranscriptStep[] {
    const text = findAddedPrompt(line);
    if (text === undefined || this.#isCopy || this.#run === undefined) return [];
    const event = addedPromptEvent(AGENT, text);
    return [this.#step('AddedPrompt', { id: `prompt ${ownString(line, 'uuid')}`, time, event })];
  }

  /** Versions 2.1.39 to 2.1.68 copy the lines of a subagent into the file of its session. */
  #readProgress(data: unknown, time: number): readonly TranscriptStep[] {
    const message = own(own(data, 'message'), 'message');
    if (!isObject(message) || this.#isCopy || !this.#isStarted) return [];
    return this.#progress.read(message, time, firstString(data, 'agentId'));
  }

  #readSystem(line: JsonObject, time: number): readonly TranscriptStep[] {
    const { subtype } = line;
    if (subtype === 'turn_duration' || subtype === 'stop_hook_summary') return this.#endTurn();
    if (subtype !== 'compact_boundary') return [];
    if (!this.#isStarted) {
      this.#tokens.markAsFork();
      return [];
    }
    // No rewind reaches back beyond a compaction.
    this.#starts = new TurnStarts();
    const members = { trigger: firstString(line.compactMetadata, 'trigger') };
    return [this.#step('PostCompact', { id: `compact ${ownString(line, 'uuid')}`, time, members })];
  }

  #interrupt(time: number): readonly TranscriptStep[] {
    const prompt = this.#prompt;
    // Esc takes the next prompt from the queue before it writes the line of the interruption.
    if (prompt?.isEarly === true && this.#state === 'open') return this.#cancelTurn(prompt.time);
    return [...this.#startTurn(), ...this.#cancelTurn(time)];
  }

  #cancelTurn(time: number): readonly TranscriptStep[] {
    const steps = [...this.#tokens.flush(), ...this.#reportLastMessage()];
    if (this.#state !== 'open') return steps;
    this.#state = 'idle';
    const event = { type: 'run.cancelled', data: { by: 'user' } } as const;
    return [...steps, this.#step('Interrupt', { id: `end ${String(this.#run)}`, time, event })];
  }

  #readUser(line: JsonObject, time: number): readonly TranscriptStep[] {
    const user = parseUserLine(line);
    if (user === 'interrupted') return this.#interrupt(time);
    if (typeof user === 'string') {
      this.#followCommand(user, time);
      return [];
    }

    const waiting = this.#prompt;
    const next = createPrompt(user, line, time);
    if (waiting !== undefined && isSamePrompt(waiting, next)) {
      // Hooks name the turn of several queued prompts after the last one.
      const name = next.isNamed ? { run: next.run } : { time };
      this.#prompt = { ...waiting, ...name, prompt: `${waiting.prompt}\n${next.prompt}` };
      return [];
    }

    const steps = user.kind === 'queued' ? this.#startTurn() : this.end();
    this.#isCopy = false;
    this.#prompt = { ...next, isEarly: user.kind === 'queued' && this.#state === 'open' };
    return [...steps, ...this.#reportRewind(line, next), ...this.#reportExit(next.prompt, time)];
  }

  #reportRewind(line: JsonObject, { uuid, time }: Prompt): readonly TranscriptStep[] {
    const rewind = this.#starts.branch(findParent(line), time);
    if (rewind === undefined || !this.#isStarted || !this.#isTree) return [];
    return [
      this.#step('Rewind', { id: `rewind ${uuid}`, time, event: rewindEvent(AGENT, rewind) }),
    ];
  }

  /** The lines after a command show whether the model will answer it. */
  #followCommand(line: 'output' | 'input' | 'instruction' | 'nothing', time: number): void {
    // An instruction that comes later has another cause.
    const followsCommand = Math.abs(time - (this.#command?.time ?? 0)) < BATCH_MS;
    if (line === 'instruction' && followsCommand) this.#prompt ??= this.#command;
    const waiting = this.#prompt;
    if (waiting?.kind !== 'command') return;
    if (line === 'input') this.#prompt = { ...waiting, kind: 'shell' };
    if (line === 'output') {
      this.#command = waiting;
      this.#prompt = undefined;
    }
  }

  /**
   * Reports the prompt that waits for an answer. The first one starts the session. A slash command
   * without an answer starts no turn.
   */
  #startTurn(response?: { readonly model: string | undefined }): readonly TranscriptStep[] {
    const prompt = this.#prompt;
    this.#prompt = undefined;
    this.#command = undefined;
    if (prompt === undefined || (prompt.kind === 'command' && response === undefined)) return [];
    const { run, time, cwd } = prompt;

    const steps = [...this.#reportLastMessage()];
    if (!this.#isStarted) {
      const members = { cwd, model: response?.model };
      steps.push(this.#step('SessionStart', { id: `session ${this.#session}`, time, members }));
      steps.push(...this.#reportTitle());
    }
    this.#isStarted = true;
    this.#hasStopped = false;
    this.#run = run;
    this.#state = 'open';
    return [...steps, this.#reportPrompt(prompt), ...this.#changeBranch(prompt)];
  }

  #reportPrompt(input: Prompt): TranscriptStep {
    const { uuid, time, run, prompt, cwd } = input;
    const parts = { id: `prompt ${uuid}`, time, members: { prompt_id: run, prompt, cwd } };
    if (!isUnannounced(input)) return this.#step('UserPromptSubmit', parts);
    return this.#step('UnannouncedPrompt', { ...parts, event: unannouncedPromptEvent(prompt) });
  }

  /** No hook reports `/model`, or the model after `/clear`. */
  #changeModel(message: JsonObject, time: number): readonly TranscriptStep[] {
    const model = firstString(message, 'model');
    if (model === undefined || model === this.#model || !this.#isStarted) return [];
    this.#model = model;
    const id = `model ${this.#session} ${time}`;
    return [this.#step('Model', { id, time, event: modelEvent(AGENT, model) })];
  }

  /** Reports the Git branch if it has changed. Outside of a repository, the agent writes `HEAD`. */
  #changeBranch({ branch, uuid, time }: Prompt): readonly TranscriptStep[] {
    if (branch === undefined || branch === 'HEAD' || branch === this.#branch) return [];
    this.#branch = branch;
    return [
      this.#step('Branch', { id: `branch ${uuid}`, time, event: branchEvent(AGENT, branch) }),
    ];
  }

  #readResponse(line: JsonObject, message: JsonObject, time: number): readonly TranscriptStep[] {
    const blocks = objects(message.content);
    const text = messageText(message.content);
    if (line.isSidechain === true) {
      return [...this.#tokens.read(message, time), ...this.#useTools(blocks, line, time)];
    }
    if (this.#isCopiedResponse(line, time)) return this.#skipCopy(message);
    if (line.isApiErrorMessage === true) {
      this.#assumePrompt(line, time);
      const steps = [
        ...this.#startTurn({ model: undefined }),
        ...this.#tokens.flush(),
        ...this.#reportLastMessage(),
      ];
      this.#state = 'failed';
      return [
        ...steps,
        this.#step('StopFailure', {
          id: `end ${String(this.#run)}`,
          time,
          members: {
            error: firstString(line, 'error'),
            error_details: text,
          },
        }),
      ];
    }
    // Claude Code wrote this message, not a model.
    if (message.model === '<synthetic>') return [];
    if (isObject(message.usage)) this.#assumePrompt(line, time);
    if (this.#state === 'failed') this.#state = 'open';

    const steps = [
      ...this.#progress.flush(),
      ...this.#startTurn({ model: firstString(message, 'model') }),
      ...this.#changeModel(message, time),
      ...this.#tokens.flush(message.id),
      ...this.#tokens.read(message, time),
      ...this.#readMessages(line, message, time),
      ...this.#useTools(blocks, line, time),
    ];

    // An answer can take several lines. Wait for the one with the text, which becomes the summary.
    const isLast =
      typeof message.stop_reason === 'string' &&
      message.stop_reason !== 'tool_use' &&
      message.stop_reason !== 'pause_turn';
    return isLast && text !== undefined ? [...steps, ...this.#endTurn()] : steps;
  }

  #skipCopy({ id }: JsonObject): readonly TranscriptStep[] {
    if (id !== this.#copied) this.copies += 1;
    this.#copied = id;
    this.#isCopy = true;
    this.#prompt = undefined;
    this.#tokens.markAsFork();
    return [];
  }

  /** A file can lack its beginning. Its first answer then gets a turn with an empty prompt. */
  #assumePrompt(line: JsonObject, time: number): void {
    if (this.#isStarted) return;
    this.#prompt ??= createPrompt({ kind: 'prompt', prompt: '' }, line, time);
  }

  /** Reports thinking at once. A text waits until it is clear that it is not the answer. */
  #readMessages(line: JsonObject, message: JsonObject, time: number): readonly TranscriptStep[] {
    const text = messageText(message.content);
    const steps = text === undefined ? [] : [...this.#reportLastMessage()];
    steps.push(...this.#reportMessage(findThinking(line), time));
    if (text !== undefined) this.#lastMessage = { id: firstString(line, 'uuid') ?? '', time, text };

    const usesTool =
      message.stop_reason === 'tool_use' ||
      objects(message.content).some(({ type }) => type === 'tool_use');
    return usesTool ? [...steps, ...this.#reportLastMessage()] : steps;
  }

  #reportLastMessage(): readonly TranscriptStep[] {
    const last = this.#lastMessage;
    this.#lastMessage = undefined;
    return last === undefined ? [] : this.#reportMessage(last, last.time);
  }

  #reportMessage(message: AgentMessage | undefined, time: number): readonly TranscriptStep[] {
    if (message === undefined || !hasText(message) || !this.#isStarted) return [];
    const event = messageEvent(AGENT, message);
    return [this.#step('Message', { id: `message ${message.id}`, time, event })];
  }

  /**
   * Returns whether an answer was copied from another session. Later versions of Claude Code name
   * the session that asked the model. In older ones, a copied answer has no `requestId`, and has
   * the same time as its prompt: the time of copying.
   */
  #isCopiedResponse({ requestSessionId, requestId }: JsonObject, time: number): boolean {
    if (requestSessionId !== undefined) return requestSessionId !== this.#session;
    return requestId === undefined && (this.#isCopy || this.#prompt?.time === time);
  }

  #useTools(
    blocks: readonly JsonObject[],
    line: JsonObject,
    time: number,
  ): readonly TranscriptStep[] {
    return blocks.flatMap(({ type, id, name, input }) => {
      if (type !== 'tool_use' || typeof id !== 'string' || typeof name !== 'string') return [];
      // Only the result of a call on a file needs its input, which costs a search for secrets.
      const isOnFile = firstString(input, 'file_path', 'notebook_path', 'path') !== undefined;
      this.#calls.set(id, { name, call: id, input: isOnFile ? (input ?? null) : null });
      return [
        this.#step('PreToolUse', {
          id: `call ${id}`,
          time,
          members: {
            tool_name: name,
            tool_use_id: id,
            tool_input: input ?? null,
            agent_id: findSubagentId(line),
          },
        }),
      ];
    });
  }

  #readResult(
    { tool_use_id: id, content, is_error }: JsonObject,
    { line, response, time }: ResultContext,
  ): readonly TranscriptStep[] {
    const tool = typeof id === 'string' ? this.#calls.get(id) : undefined;
    if (typeof id !== 'string' || tool === undefined) return [];
    this.#calls.delete(id);
    const step = (hook: string, members: object, event?: HookEvent): TranscriptStep[] => [
      this.#step(hook, {
        id: `result ${id}`,
        time,
        event,
        members: { ...members, agent_id: findSubagentId(line) },
      }),
    ];
    const leave = () => step('PostToolBatch', { tool_calls: [{ tool_use_id: id }] });
    const denial = findLineDenial(line, messageText(content));
    if (denial !== undefined) {
      const steps = step('PermissionReply', {}, permissionAnswer(tool, 'deny', denial));
      if (tool.name !== PLAN_TOOL || denial.reason !== undefined) return steps;
      this.#closedPlan = { time, denied: steps, left: leave() };
      return [];
    }
    // Esc during a call gives the same result as a denial. Hooks only report that it has ended.
    if (line.toolDenialKind !== undefined || response === 'User rejected tool use') return leave();
    const call = { tool_name: tool.name, tool_use_id: id, tool_input: tool.input };
    if (is_error !== true) {
      return step('PostToolUse', { ...call, tool_response: response ?? content ?? null });
    }
    const error = messageText(content);
    const message = findInputError(error);
    if (message === undefined) return step('PostToolUseFailure', { ...call, error });
    return step('InvalidCall', call, { type: 'tool.failed', tool, data: { error: { message } } });
  }

  /**
   * Ends a turn that is still open. If the agent has used a tool last, the turn broke off, and the
   * next prompt cancels it.
   */
  #endTurn(): readonly TranscriptStep[] {
    const steps = this.#tokens.flush();
    const last = this.#lastMessage;
    const isRepeated = this.#hasStopped;
    if (last === undefined) return steps;
    if (this.#state !== 'open' && !isRepeated) return [...steps, ...this.#reportLastMessage()];
    this.#state = 'idle';
    this.#hasStopped = true;
    this.#lastMessage = undefined;

    const id = `end ${String(this.#run)}${isRepeated ? ` ${last.time}` : ''}`;
    const members = { last_assistant_message: last.text, stop_hook_active: isRepeated };
    return [...steps, this.#step('Stop', { id, time: last.time, members })];
  }

  #step(hook: string, parts: StepParts): TranscriptStep {
    const common = { session_id: this.#session, hook_event_name: hook, prompt_id: this.#run };
    return transcriptStep(common, parts);
  }
}
