import type { JsonObject } from '@aepkit/envelope';
import { UNREPORTED } from '@aepkit/model/activity/vendor-events';
import { isObject } from '@aepkit/utils';

import {
  addedPromptEvent,
  type AgentMessage,
  branchEvent,
  exitEvent,
  findTaskExit,
  findTaskReport,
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
  rewindEvent,
  type SessionMove,
  type StepParts,
  SubagentMessages,
  thinkingText,
  type TranscriptStep,
  transcriptStep,
  TurnStarts,
  unannouncedPromptEvent,
  withExit,
} from '../kit/index.js';
import { AGENT } from './adapter.js';
import { type ClosedPlan, ToolCalls } from './transcript-calls.js';
import {
  findAddedPrompt,
  findParent,
  findSubagentId,
  parseUserLine,
  type Title,
  updateTitle,
} from './transcript-line.js';
import {
  BATCH_MS,
  createPrompt,
  isSamePrompt,
  isUnannounced,
  type Prompt,
  toEndId,
  toMovedPrompt,
} from './transcript-prompts.js';
import { ShellCommands } from './transcript-shell.js';
import { TokenCounter, withUniqueId } from './transcript-tokens.js';

/** How soon the agent leaves the session after a plan is approved with "clear context". */
const HANDOVER_MS = 3000;
/** The stop reasons that we know, and whether they end the turn. Some gateways send `stop`. */
const ENDS_TURN: ReadonlyMap<string, boolean> = new Map([
  ['end_turn', true],
  ['stop', true],
  ['stop_sequence', true],
  ['max_tokens', true],
  ['model_context_window_exceeded', true],
  ['refusal', true],
  ['tool_use', false],
  ['pause_turn', false],
]);

/**
 * Converts one Claude Code session's transcript lines to the equivalent hook calls. Subagent lines
 * are marked with `isSidechain`.
 */
export class TranscriptSession {
  /** How many responses were skipped as copies. */
  copies = 0;
  unknownValues = 0;
  readonly #session: string;
  #starts = new TurnStarts();
  /** Whether lines record their parents. If not, every prompt would look like a rewind. */
  #isTree = false;
  #isStarted = false;
  #branch: string | undefined;
  #model: string | undefined;
  /** Id of the latest turn. */
  #run: string | undefined;
  #endId = '';
  /** `failed` means that an API error ended the turn, but a retry can still reopen it. */
  #state: 'idle' | 'open' | 'failed' = 'idle';
  /**
   * A prompt awaiting its first response, since it may turn out to be a copy or a local command.
   */
  #pendingPrompt: Prompt | undefined;
  /** The prompt of the latest turn, even if it's a copy. */
  #latestPrompt: Prompt | undefined;
  /** Whether we're reading lines that a resume or fork copied from another session. */
  #isCopy = false;
  /** The id of the latest copied response, which can span several lines. */
  #lastCopiedId: unknown;
  /** The latest local command, which may still put the model to work, as `/goal` does. */
  #command: Prompt | undefined;
  /** The agent's latest text, buffered because it may turn out to be the answer. */
  #lastMessage: { readonly id: string; readonly time: number; readonly text: string } | undefined;
  readonly #calls = new ToolCalls(
    (hook, parts) => this.#step(hook, parts),
    (plan) => {
      this.#closedPlan = plan;
    },
  );
  readonly #shell = new ShellCommands((hook, parts) => this.#step(hook, parts));
  readonly #subagentMessages = new SubagentMessages();
  readonly #tokens = new TokenCounter((parts) => this.#step('Answer', parts));
  /** Counts the subagent responses that `progress` lines repeat. */
  readonly #progressTokens = new TokenCounter((parts) => this.#step('Answer', parts));
  /** Time of the latest line. */
  #time = 0;
  #title: Title | undefined;
  /** Whether the latest turn has finished, so that only a hook can make the agent continue. */
  #hasStopped = false;
  #isReasonUnknown = false;
  #closedPlan: ClosedPlan | undefined;

  constructor(session: string) {
    this.#session = session;
  }

  /** Returns undefined if the line isn't recognized. */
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
    const heldSteps = this.#releasePlan('denied');
    const lineSteps = this.#readLine(line, time);
    const steps = heldSteps.length === 0 ? lineSteps : [...heldSteps, ...(lineSteps ?? [])];
    // `sdk-cli` means `claude -p`.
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

    // A subagent's prompt doesn't start a turn, but says which turn it belongs to.
    if (line.isSidechain === true) this.#run = firstString(line, 'promptId') ?? this.#run;
    const results = objects(message.content).filter((block) => block.type === 'tool_result');
    if (results.length > 0) {
      // A line has only one `toolUseResult`, so it's ambiguous if there are several results.
      const response = results.length === 1 ? line.toolUseResult : undefined;
      return results.flatMap((result) => this.#calls.end(result, { line, response, time }));
    }
    return line.isSidechain === true ? [] : this.#readUser(line, time);
  }

  /** Totals have no timestamp, so they take the previous line's. */
  readTotals(line: JsonObject): readonly TranscriptStep[] {
    const leftAt = ownCount(line, 'startTime') + ownCount(line, 'totalDuration');
    const leftImmediately = leftAt - (this.#closedPlan?.time ?? 0) < HANDOVER_MS;
    const heldSteps = this.#releasePlan(leftImmediately ? 'left' : 'denied');
    const steps = this.#tokens.readTotals(line, this.#time);
    return this.#isStarted ? [...heldSteps, ...steps] : [];
  }

  /** Reads the line that Claude Code writes when it moves the conversation to the background. */
  readMove(line: JsonObject, time: number): SessionMove | undefined {
    const session = firstString(line, 'continuedInSessionId');
    if (session === undefined) return undefined;
    const waiting = this.#pendingPrompt?.kind === 'command' ? undefined : this.#pendingPrompt;
    const prompt = waiting ?? (this.#state === 'open' ? this.#latestPrompt : undefined);
    if (prompt === undefined) return { session };
    const common = { session_id: session, hook_event_name: 'Move', prompt_id: prompt.run };
    const event = unannouncedPromptEvent(prompt.prompt);
    return { session, turn: transcriptStep(common, { id: `move ${session}`, time, event }) };
  }

  /** Reports a changed title. */
  readTitle(line: JsonObject): readonly TranscriptStep[] {
    const previous = this.#title;
    this.#title = updateTitle(previous, line);
    return this.#title?.number !== previous?.number && this.#isStarted ? this.#reportTitle() : [];
  }

  #reportTitle(): readonly TranscriptStep[] {
    if (this.#title === undefined) return [];
    const id = `title ${this.#session} ${this.#title.number}`;
    const event = nameEvent(AGENT, this.#title.name);
    return [this.#step('Title', { id, time: this.#time, event })];
  }

  /** Closes whatever is open at the end of the file. */
  end(): readonly TranscriptStep[] {
    return [...this.#close(), ...this.#reportShellTurns()];
  }

  #close(): readonly TranscriptStep[] {
    this.#calls.dropEarlyResults();
    const heldSteps = [...this.#progressTokens.flush(), ...this.#releasePlan('denied')];
    return [...heldSteps, ...this.#startTurn(), ...this.#endTurn()];
  }

  /** Previews a closed plan, or the start of an unannounced turn that has no response yet. */
  peek(): readonly TranscriptStep[] {
    if (this.#closedPlan !== undefined) return this.#closedPlan.denied;
    const prompt = this.#pendingPrompt;
    return prompt !== undefined && isUnannounced(prompt) ? [this.#reportPrompt(prompt)] : [];
  }

  /** Only background subagents report here. Foreground ones do so through their call's result. */
  #readQueue(line: JsonObject, time: number): readonly TranscriptStep[] {
    const notice = ownString(line, 'content');
    if (line.operation !== 'enqueue' || notice === undefined) return [];
    const report = findTaskReport(notice, time);
    return [...this.#reportMessage(report, time), ...this.#reportExit(notice, time)];
  }

  /** A notice appears in the queue and then as a prompt, but some versions write only one. */
  #reportExit(notice: string, time: number): readonly TranscriptStep[] {
    const exit = this.#isStarted ? findTaskExit(notice) : undefined;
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

  /** Versions 2.1.39 to 2.1.68 copy subagent lines into the session's file. */
  #readProgress(data: unknown, time: number): readonly TranscriptStep[] {
    const message = own(own(data, 'message'), 'message');
    if (!isObject(message) || this.#isCopy || !this.#isStarted) return [];
    return this.#progressTokens.read(message, time, firstString(data, 'agentId'));
  }

  #readSystem(line: JsonObject, time: number): readonly TranscriptStep[] {
    const { subtype } = line;
    if (subtype === 'turn_duration' || subtype === 'stop_hook_summary') return this.#endTurn();
    if (subtype !== 'compact_boundary') return [];
    if (!this.#isStarted) {
      this.#tokens.markAsFork();
      return [];
    }
    // A rewind can't go back past a compaction.
    this.#starts = new TurnStarts();
    const members = { trigger: firstString(line.compactMetadata, 'trigger') };
    return [this.#step('PostCompact', { id: `compact ${ownString(line, 'uuid')}`, time, members })];
  }

  #interrupt(time: number): readonly TranscriptStep[] {
    const prompt = this.#pendingPrompt;
    // On Esc, the next queued prompt is written before the interruption is.
    if (prompt?.isEarly === true && this.#state === 'open') return this.#cancelTurn(prompt.time);
    return [...this.#startTurn(), ...this.#cancelTurn(time)];
  }

  #cancelTurn(
    time: number,
    hook = 'Interrupt',
    event: HookEvent = { type: 'run.cancelled', data: { by: 'user' } },
  ): readonly TranscriptStep[] {
    this.#isReasonUnknown = false;
    const steps = [...this.#tokens.flush(), ...this.#reportLastMessage()];
    if (this.#state !== 'open') return steps;
    this.#state = 'idle';
    return [...steps, this.#step(hook, { id: this.#endId, time, event })];
  }

  #readUser(line: JsonObject, time: number): readonly TranscriptStep[] {
    const user = parseUserLine(line);
    if (user === 'interrupted') return this.#interrupt(time);
    if (typeof user === 'string') {
      if (this.#pendingPrompt?.kind === 'command') this.#shell.add(this.#pendingPrompt, line, time);
      this.#followCommand(user, time);
      return [];
    }

    const pendingPrompt = this.#pendingPrompt;
    const next = createPrompt(user, line, time);
    if (pendingPrompt !== undefined && isSamePrompt(pendingPrompt, next)) {
      // When several prompts were queued, hooks use the last one's id for the turn.
      const name = next.isNamed ? { run: next.run } : { time };
      this.#pendingPrompt = {
        ...pendingPrompt,
        ...name,
        prompt: `${pendingPrompt.prompt}\n${next.prompt}`,
      };
      return [];
    }

    const steps = user.kind === 'queued' ? this.#startTurn() : this.#close();
    this.#isCopy = false;
    this.#pendingPrompt = { ...next, isEarly: user.kind === 'queued' && this.#state === 'open' };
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
    // A later instruction is unrelated to the command.
    const followsCommand = Math.abs(time - (this.#command?.time ?? 0)) < BATCH_MS;
    if (line === 'instruction' && followsCommand) this.#pendingPrompt ??= this.#command;
    const pendingPrompt = this.#pendingPrompt;
    if (pendingPrompt?.kind !== 'command') return;
    if (line === 'input') this.#pendingPrompt = { ...pendingPrompt, kind: 'shell' };
    if (line === 'output') {
      this.#command = pendingPrompt;
      this.#pendingPrompt = undefined;
    }
  }

  /**
   * Reports the pending prompt, starting the session if it's the first. A slash command that gets
   * no response doesn't start a turn.
   */
  #startTurn(response?: { readonly model: string | undefined }): readonly TranscriptStep[] {
    const prompt = this.#pendingPrompt;
    this.#pendingPrompt = undefined;
    this.#command = undefined;
    if (prompt === undefined || (prompt.kind === 'command' && response === undefined)) return [];

    const call = this.#shell.takeCall(prompt);
    const steps = [
      ...this.#reportLastMessage(),
      ...this.#reportShellTurns(response?.model),
      ...this.#startSession(prompt, response?.model),
    ];
    this.#hasStopped = false;
    this.#latestPrompt = prompt;
    this.#run = prompt.run;
    this.#endId = toEndId(prompt);
    this.#state = 'open';
    return [...steps, this.#reportPrompt(prompt), ...this.#changeBranch(prompt), ...call];
  }

  #startSession({ time, cwd }: Prompt, model: string | undefined): readonly TranscriptStep[] {
    if (this.#isStarted) return [];
    this.#isStarted = true;
    const parts = { id: `session ${this.#session}`, time, members: { cwd, model } };
    return [this.#step('SessionStart', parts), ...this.#reportTitle()];
  }

  #reportShellTurns(model?: string): readonly TranscriptStep[] {
    const { first } = this.#shell;
    return first ? [...this.#startSession(first, model), ...this.#shell.takeTurns()] : [];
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

  #readResponse(line: JsonObject, raw: JsonObject, time: number): readonly TranscriptStep[] {
    const message = withUniqueId(raw, line, this.#pendingPrompt?.run ?? this.#run);
    const blocks = objects(message.content);
    const text = messageText(message.content);
    if (line.isSidechain === true) return this.#readSubagentResponse(line, message, time);
    if (this.#isCopiedResponse(line, time)) return this.#skipCopy(raw);
    if (line.isApiErrorMessage === true) {
      this.#assumePrompt(line, time);
      const steps = [
        ...this.#startTurn({ model: undefined }),
        ...this.#tokens.flush(),
        ...this.#reportLastMessage(),
      ];
      this.#state = 'failed';
      const id = this.#endId;
      const members = { error: firstString(line, 'error'), error_details: text };
      return [...steps, this.#step('StopFailure', { id, time, members })];
    }
    // Claude Code wrote this message, not a model.
    if (message.model === '<synthetic>') return [];
    if (isObject(message.usage)) this.#assumePrompt(line, time);
    if (this.#state === 'failed') this.#state = 'open';

    const steps = [
      ...this.#progressTokens.flush(),
      ...this.#startTurn({ model: firstString(message, 'model') }),
      ...this.#changeModel(message, time),
      ...this.#tokens.flush(message.id),
      ...this.#tokens.read(message, time),
      ...this.#readMessages(line, message, time),
      ...this.#calls.start(blocks, line, time),
    ];

    // A response can span several lines. Wait for the text, which becomes the summary.
    const isLast = this.#readStopReason(message);
    return isLast && text !== undefined ? [...steps, ...this.#endTurn()] : steps;
  }

  #readSubagentResponse(line: JsonObject, message: JsonObject, time: number): TranscriptStep[] {
    const subagent = findSubagentId(line) ?? '';
    const id = firstString(line, 'uuid') ?? '';
    this.#subagentMessages.hold(subagent, { id, text: messageText(message.content), time });
    const tokens = this.#tokens.read(message, time);
    const calls = this.#calls.start(objects(message.content), line, time);
    const said = calls.length === 0 ? [] : this.#subagentMessages.take(subagent);
    const messages = said.map((each) => this.#toMessageStep(each, each.time, subagent));
    return [...tokens, ...messages, ...calls];
  }

  /** Returns whether a response ends its turn. After an unknown reason, more may follow. */
  #readStopReason(message: JsonObject): boolean {
    const reason = ownString(message, 'stop_reason');
    this.#isReasonUnknown = reason !== undefined && !ENDS_TURN.has(reason);
    if (this.#isReasonUnknown) this.unknownValues += 1;
    return ENDS_TURN.get(reason ?? '') === true;
  }

  #skipCopy({ id }: JsonObject): readonly TranscriptStep[] {
    if (id !== this.#lastCopiedId) this.copies += 1;
    this.#lastCopiedId = id;
    this.#isCopy = true;
    this.#shell.clear();
    this.#latestPrompt = this.#pendingPrompt ?? this.#latestPrompt;
    this.#pendingPrompt = undefined;
    this.#tokens.markAsFork();
    return [];
  }

  /**
   * A session's first response may continue a turn that has moved here. If the start of the file is
   * missing instead, it gets a turn with an empty prompt.
   */
  #assumePrompt(line: JsonObject, time: number): void {
    if (this.#isStarted) return;
    this.#pendingPrompt =
      toMovedPrompt(this.#pendingPrompt ?? this.#latestPrompt, line, time) ??
      this.#pendingPrompt ??
      createPrompt({ kind: 'prompt', prompt: '' }, line, time);
  }

  /** Reports reasoning immediately, but buffers text until it's clearly not the answer. */
  #readMessages(line: JsonObject, message: JsonObject, time: number): readonly TranscriptStep[] {
    const text = messageText(message.content);
    const steps = text === undefined ? [] : [...this.#reportLastMessage()];
    const id = firstString(line, 'uuid');
    const thinking = thinkingText(message.content);
    steps.push(
      ...this.#reportMessage({ id: `${id}.thinking`, kind: 'reasoning', text: thinking }, time),
    );
    if (text !== undefined) this.#lastMessage = { id: id ?? '', time, text };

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
    return [this.#toMessageStep(message, time)];
  }

  #toMessageStep(message: AgentMessage, time: number, author?: string): TranscriptStep {
    const parts = { id: `message ${message.id}`, time, event: messageEvent(AGENT, message) };
    return this.#step('Message', author ? { ...parts, members: { agent_id: author } } : parts);
  }

  /**
   * Returns whether a response was copied from another session. Newer versions record which session
   * made the request. In older ones, a copy has no `requestId`, and shares its prompt's timestamp.
   */
  #isCopiedResponse({ requestSessionId, requestId }: JsonObject, time: number): boolean {
    if (requestSessionId !== undefined) return requestSessionId !== this.#session;
    return requestId === undefined && (this.#isCopy || this.#pendingPrompt?.time === time);
  }

  /**
   * Finishes the open turn. If a tool call came last, the turn was cut off, and the next prompt
   * cancels it.
   */
  #endTurn(): readonly TranscriptStep[] {
    if (this.#isReasonUnknown) {
      // As a `Stop`, it's left to the hook in a live session.
      const event = { type: 'run.cancelled', subject: UNREPORTED, data: {} } as const;
      return this.#cancelTurn(this.#lastMessage?.time ?? this.#time, 'Stop', event);
    }
    const steps = this.#tokens.flush();
    const last = this.#lastMessage;
    const isRepeated = this.#hasStopped;
    if (last === undefined) return steps;
    if (this.#state !== 'open' && !isRepeated) return [...steps, ...this.#reportLastMessage()];
    this.#state = 'idle';
    this.#hasStopped = true;
    this.#lastMessage = undefined;

    const id = isRepeated ? `${this.#endId} ${last.time}` : this.#endId;
    const members = { last_assistant_message: last.text, stop_hook_active: isRepeated };
    return [...steps, this.#step('Stop', { id, time: last.time, members })];
  }

  #step(hook: string, parts: StepParts): TranscriptStep {
    const common = { session_id: this.#session, hook_event_name: hook, prompt_id: this.#run };
    return transcriptStep(common, parts);
  }
}
