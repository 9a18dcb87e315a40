import { BoundedMap, ignoreErrors, utf8Length } from '@aepkit/utils';

import {
  addedPromptEvent,
  type AgentMessage,
  diffsEvent,
  exitEvent,
  type FileDiff,
  hasText,
  type HookEvent,
  isToken,
  messageEvent,
  messageText,
  modelEvent,
  objects,
  own,
  ownCount,
  ownString,
  parsePayload,
  type ResponseTokens,
  rewindEvent,
  type StepParts,
  toCommandExit,
  type TranscriptFormat,
  type TranscriptReader,
  type TranscriptStep,
  transcriptStep,
  type TranscriptTurn,
  TurnStarts,
  usageEvent,
  vendorEvent,
  wholeFile,
  withDiffs,
} from '../kit/index.js';
import { withCachedInput } from '../shared.js';
import { AGENT, startOtherTurn } from './adapter.js';

/** How many open calls, subagents and models a reader remembers of each. */
const MAX_ITEMS = 1000;
const SESSION_IN_PATH = /([^\\/]+)[\\/]agents[\\/]main[\\/]wire\.jsonl$/;

/**
 * Kimi Code writes one folder per session. Subagent transcripts are skipped, because they don't say
 * which turn they belong to.
 *
 * The older `kimi-cli` kept its sessions in `~/.kimi`, which we don't read. Without a transcript,
 * we trust the hooks, so a turn ends with its first subagent.
 */
export const transcript: TranscriptFormat = {
  folders: ['sessions'],
  files: /^[^/]+\/[^/]+\/agents\/main\/wire\.jsonl$/,
  unsupportedFiles: /^[^/]+\/[^/]+\/(?:agents\/[^/]+\/)?wire\.jsonl$/,
  followedFile: (session) => `*/${session}/agents/main/wire.jsonl`,
  // Subagents also fire the first three, and `Stop` omits the answer and only fires once per turn.
  // We don't install the last two.
  missedHooks: ['Stop', 'StopFailure', 'Interrupt', 'SubagentStart', 'SubagentStop'],
  createReader: (path = '') => new WireReader(SESSION_IN_PATH.exec(path)?.[1]),
};

/** The transcript keeps this much of a background command's output. */
const MAX_TAIL_BYTES = 4096;

/** Text that becomes the turn's answer if nothing follows. */
interface PendingText {
  readonly id: string;
  readonly time: number;
  readonly text: string;
}

/**
 * Reads `wire.jsonl`. A fork starts with a copy of the original's lines, so step ids omit the
 * session, which deduplicates the copies.
 */
class WireReader implements TranscriptReader {
  turn: TranscriptTurn | undefined;
  version: string | undefined;
  readonly #session: string | undefined;
  readonly #starts = new TurnStarts();
  readonly #steps: TranscriptStep[] = [];
  /** Each open call's name, id and input, as hook payload fields. */
  readonly #calls = new BoundedMap<object>(MAX_ITEMS);
  /** Whether the user approved each call. The decision is written before the call itself. */
  readonly #decisions = new BoundedMap<boolean>(MAX_ITEMS);
  /** Model names, by their alias in the settings. */
  readonly #models = new BoundedMap<string>(MAX_ITEMS);
  /** Each subagent's model and usage so far. */
  readonly #subagents = new BoundedMap<ResponseTokens>(MAX_ITEMS);
  /** Time of the latest line, in milliseconds since 1970. */
  #time = 0;
  #promptId: string | undefined;
  #model: string | undefined;
  #isWorking = false;
  #isCancelled = false;
  /** The file that an open call is about to create. */
  #newFile: string | undefined;
  #hasStarted = false;
  #pendingText: PendingText | undefined;

  /** Keyed by the type of the line, or of the event that it wraps. */
  readonly #readers: Readonly<Record<string, (line: unknown) => void>> = {
    metadata: (line) => {
      this.version = `(format ${ownString(line, 'protocol_version')})`;
    },
    'profile.bind': (line) =>
      this.#startSession(ownString(own(line, 'environmentDisclosure'), 'cwd')),
    'turn.prompt': (line) => this.#startTurn(line),
    'turn.steer': (line) => this.#steer(line),
    'turn.cancel': (line) => {
      this.#isCancelled ||= ownString(line, 'target') !== 'queued';
    },
    'turn.ended': (line) => this.#endTurn(ownString(line, 'reason'), own(line, 'error')),
    // One of the user's hooks can block a prompt, which then gets no turn.
    'prompt.completed': (line) => {
      if (ownString(line, 'reason') === 'blocked') this.#setBusyOutsideTurn(false);
    },
    'full_compaction.begin': () => this.#setBusyOutsideTurn(true),
    'full_compaction.cancel': () => this.#setBusyOutsideTurn(false),
    'full_compaction.complete': () => this.#setBusyOutsideTurn(false),
    'context.apply_compaction': () => this.#addStep('PostCompact', { id: String(this.#time) }),
    'context.undone': (line) => {
      const rewind = this.#starts.rewindTo(JSON.stringify(own(line, 'fromTurnId')), this.#time);
      if (rewind) {
        this.#addStep('Rewind', { id: String(this.#time), event: rewindEvent(AGENT, rewind) });
      }
    },
    'llm.request': (line) => this.#trackModel(line),
    // `step.end` and `agent.message.appended` repeat these tokens.
    'usage.record': (line) =>
      this.#addUsage('', readTokens(own(line, 'usage'), ownString(line, 'model'))),
    'step.begin': () => this.#flushText(),
    'content.part': (event) => this.#readPart(ownString(event, 'uuid') ?? '', own(event, 'part')),
    'interaction.request': () => this.#flushText(),
    'permission.record_approval_result': (line) => {
      const decision = ownString(own(line, 'result'), 'decision');
      this.#decisions.set(ownString(line, 'toolCallId') ?? '', decision === 'approved');
    },
    'file_history.tracked': (line) => this.#trackNewFile(line),
    'tool.call': (event) => this.#startCall(event),
    'tool.result': (event) =>
      this.#endCall(ownString(event, 'toolCallId') ?? '', own(event, 'result')),
    'task.terminated': (line) => this.#endTask(own(line, 'info'), ownString(line, 'outputTail')),
    'subagent.spawned': (line) => this.#addSubagent(line),
    'subagent.completed': (line) => this.#finishSubagent(line),
    'subagent.failed': (line) => this.#addDelegation('SubagentStop', line),
    'subagent.cancelled': (line) => this.#addDelegation('SubagentStop', line),
  };

  constructor(session: string | undefined) {
    this.#session = session;
  }

  read(text: string): readonly TranscriptStep[] | undefined {
    const line = ignoreErrors(() => parsePayload(text));
    const time = ownCount(line, 'time') || ownCount(line, 'created_at');
    if (this.#session === undefined || time === 0) return undefined;
    this.#time = time;

    const item =
      ownString(line, 'type') === 'context.append_loop_event' ? own(line, 'event') : line;
    const type = ownString(item, 'type');
    if (type === undefined) return undefined;
    if (Object.hasOwn(this.#readers, type)) this.#readers[type]?.(item);
    return this.#steps.splice(0);
  }

  end(): readonly TranscriptStep[] {
    this.#endTurn(undefined);
    return this.#steps.splice(0);
  }

  #startSession(cwd?: string): void {
    if (this.#hasStarted) return;
    this.#hasStarted = true;
    this.#addStep('SessionStart', { id: this.#session ?? '', members: { cwd } });
  }

  #startTurn(line: unknown): void {
    this.#startSession();
    this.#endTurn(undefined);
    this.#promptId = ownString(line, 'promptId') ?? `turn-${this.#time}`;
    this.#isWorking = true;
    this.#isCancelled = false;
    this.#starts.add(this.#time, JSON.stringify(own(line, 'turnId')));
    this.turn = { isOpen: true, since: this.#time };

    const prompt = readInput(line);
    const origin = ownString(own(line, 'origin'), 'kind');
    const event = origin === 'user' ? undefined : startOtherTurn(origin, prompt);
    this.#addStep('UserPromptSubmit', { members: { prompt: prompt ?? '' }, event });
  }

  /** Ctrl+S adds a prompt to the running turn. */
  #steer(line: unknown): void {
    const text = readInput(line);
    if (ownString(own(line, 'origin'), 'kind') !== 'user' || text === undefined) return;
    this.#addStep('Steer', { id: String(this.#time), event: addedPromptEvent(AGENT, text) });
  }

  /** No reason means that the agent exited mid-turn. */
  #endTurn(reason: string | undefined, error?: unknown): void {
    if (!this.#isWorking) {
      this.#flushText();
      return;
    }
    this.#isWorking = false;
    this.turn = { isOpen: false, since: this.#time };
    if (reason === 'completed') {
      this.#finishTurn();
      return;
    }

    this.#flushText();
    if (reason === 'failed') {
      const members = { error_type: own(error, 'name'), error_message: own(error, 'message') };
      this.#addStep('StopFailure', { members });
    } else if (reason === 'cancelled') {
      this.#addStep('Interrupt');
    } else {
      this.#addStep('Interrupt', { event: { type: 'run.cancelled', data: {} } });
    }
  }

  #finishTurn(): void {
    const summary = this.#pendingText?.text;
    this.#pendingText = undefined;
    this.#addStep('Stop', { members: { last_assistant_message: summary } });
    if (summary === undefined) return;
    // If a hook already ended the turn, as happens before a queued prompt, that end has no answer.
    const data = { summary, is_answer: true };
    const event: HookEvent = { ...vendorEvent(AGENT, 'run.answer', data), isContent: true };
    this.#addStep('Answer', { event });
  }

  /** Hooks only report the default model's alias. */
  #trackModel(line: unknown): void {
    const model = own(line, 'model');
    if (!isToken(model)) return;
    this.#models.set(ownString(line, 'modelAlias') ?? '', model);
    if (ownString(line, 'kind') !== 'loop' || model === this.#model) return;
    this.#model = model;
    this.#addStep('Model', { id: model, event: modelEvent(AGENT, model) });
  }

  #setBusyOutsideTurn(isOpen: boolean): void {
    if (!this.#isWorking) this.turn = { isOpen, since: this.#time };
  }

  #readPart(id: string, part: unknown): void {
    const text = ownString(part, 'text');
    this.#addMessage({ id, kind: 'reasoning', text: ownString(part, 'think') });
    if (text === undefined) return;
    this.#flushText();
    this.#pendingText = { id, text, time: this.#time };
  }

  #flushText(): void {
    const message = this.#pendingText;
    if (message !== undefined) this.#addMessage(message, message.time);
    this.#pendingText = undefined;
  }

  #addMessage(message: AgentMessage, time = this.#time): void {
    if (!hasText(message)) return;
    this.#addStep('Message', { id: message.id, time, event: messageEvent(AGENT, message) });
  }

  #startCall(event: unknown): void {
    const id = ownString(event, 'toolCallId');
    if (id === undefined) return;
    this.#flushText();
    const tool = {
      name: ownString(event, 'name') ?? 'unknown',
      call: id,
      input: own(event, 'args') ?? null,
    };
    const members = { tool_call_id: id, tool_name: tool.name, tool_input: tool.input };
    this.#calls.set(id, members);
    // Bypass the hook's mapping, which could open a request that it's too late to answer.
    this.#addStep('PreToolUse', { id, event: { type: 'tool.requested', tool } });
  }

  /** Kimi Code backs up a file before a turn first changes it. A missing file has no backup. */
  #trackNewFile(line: unknown): void {
    const isMissing = own(own(line, 'entry'), 'key') === null;
    this.#newFile = isMissing ? ownString(line, 'path') : undefined;
  }

  /** Returns a diff if this call created a file, which its result doesn't mention. */
  #consumeNewFileDiff(input: unknown): readonly FileDiff[] {
    const path = ownString(input, 'path') ?? '';
    const content = ownString(input, 'content');
    if (this.#newFile === undefined || content === undefined) return [];
    if (!`/${path}`.replaceAll('\\', '/').endsWith(`/${this.#newFile}`)) return [];
    this.#newFile = undefined;
    return [wholeFile(path, 'added', content)];
  }

  #endCall(id: string, result: unknown): void {
    const call = this.#calls.get(id);
    const isDenied = this.#decisions.get(id) === false;
    this.#calls.delete(id);
    this.#decisions.delete(id);
    if (call === undefined) return;

    const output = messageText(own(result, 'output')) ?? '';
    if (own(result, 'isError') !== true) {
      const diffs = this.#consumeNewFileDiff(own(call, 'tool_input'));
      this.#addStep('PostToolUse', {
        id,
        members: { ...call, tool_output: withDiffs(output, diffs) },
      });
      const event = diffsEvent(AGENT, { name: 'Write', call_id: id }, diffs);
      if (diffs.length > 0) this.#addStep('Diffs', { id, event });
      return;
    }
    // A cancelled call ends with its turn, as unfinished.
    if (this.#isCancelled) return;
    if (isDenied) {
      this.#addStep('PermissionResult', { id, members: { ...call, decision: 'rejected' } });
    } else {
      this.#addStep('PostToolUseFailure', { id, members: { ...call, error: { message: output } } });
    }
  }

  #endTask(task: unknown, output = ''): void {
    const isTail = utf8Length(output) >= MAX_TAIL_BYTES;
    const exit = toCommandExit(own(task, 'taskId'), own(task, 'exitCode'), output, { isTail });
    if (exit) this.#addStep('CommandExit', { id: exit.task, event: exitEvent(AGENT, exit) });
  }

  #addSubagent(line: unknown): void {
    const id = ownString(line, 'subagentId') ?? '';
    const previousUsage = this.#subagents.get(id) ?? { input: 0, output: 0 };
    this.#subagents.set(id, { ...previousUsage, model: ownString(line, 'model') });
    this.#addDelegation('SubagentStart', line);
  }

  #addDelegation(hook: 'SubagentStart' | 'SubagentStop', line: unknown): void {
    const [subject, kind] = ['subagentId', 'subagentName'].map((name) => own(line, name));
    if (!isToken(subject)) return;
    const type = `delegation.subagent.${hook === 'SubagentStart' ? 'started' : 'stopped'}` as const;
    const data = { agent_type: isToken(kind) ? kind : undefined };
    this.#addStep(hook, { id: `${subject} ${this.#time}`, event: { type, subject, data } });
  }

  #finishSubagent(line: unknown): void {
    this.#addDelegation('SubagentStop', line);
    const subagent = ownString(line, 'subagentId') ?? '';
    const text = ownString(line, 'resultSummary');
    this.#addMessage({ id: `${subagent}.${this.#time}`, kind: 'report', text, subagent });

    // The usage is cumulative, including any from before the subagent was resumed.
    const previousUsage = this.#subagents.get(subagent);
    const total = readTokens(own(line, 'usage'), previousUsage?.model);
    this.#subagents.set(subagent, total);
    const delta = (kind: 'input' | 'output' | 'cacheRead' | 'cacheWrite'): number =>
      Math.max(0, (total[kind] ?? 0) - (previousUsage?.[kind] ?? 0));
    this.#addUsage(subagent, {
      model: total.model,
      input: delta('input'),
      output: delta('output'),
      cacheRead: delta('cacheRead'),
      cacheWrite: delta('cacheWrite'),
    });
  }

  /** `tokens.model` is an alias. */
  #addUsage(subagent: string, tokens: ResponseTokens): void {
    if (tokens.input + tokens.output === 0) return;
    const model = this.#models.get(tokens.model ?? '') ?? tokens.model;
    const event = usageEvent(AGENT, { ...tokens, model: isToken(model) ? model : undefined });
    this.#addStep('Usage', { id: `${subagent} ${this.#time}`, event });
  }

  /** `parts.id` must be unique among the steps of this hook in this turn. */
  #addStep(hook: string, parts: Partial<StepParts> = {}): void {
    const common = { session_id: this.#session, hook_event_name: hook, prompt_id: this.#promptId };
    const id = `${this.#promptId} ${hook} ${parts.id ?? ''}`;
    this.#steps.push(transcriptStep(common, { time: this.#time, ...parts, id }));
  }
}

/** Skips the text that Kimi Code prepends for each skill that a prompt mentions. */
function readInput(line: unknown): string | undefined {
  const skills = objects(own(own(line, 'origin'), 'skillActivations'));
  return messageText(objects(own(line, 'input')).slice(skills.length));
}

function readTokens(usage: unknown, model: string | undefined): ResponseTokens {
  return withCachedInput({
    model,
    input: ownCount(usage, 'inputOther'),
    output: ownCount(usage, 'output'),
    cacheRead: ownCount(usage, 'inputCacheRead'),
    cacheWrite: ownCount(usage, 'inputCacheCreation'),
  });
}
