import {
  branchEvent,
  firstString,
  type HookEvent,
  messageText,
  objects,
  own,
  ownCount,
  ownString,
  type ResponseTokens,
  type TranscriptStep,
  transcriptStep,
  usageEvent,
} from '@aepkit/adapter-kit';
import type { JsonObject } from '@aepkit/envelope';
import { BoundedMap, isObject } from '@aepkit/utils';

import { AGENT } from './adapter.js';

/**
 * Maximum number of calls without a result, and of answers without an end, that a session
 * remembers.
 */
const MAX_OPEN = 1000;

interface Prompt {
  readonly kind: 'prompt' | 'command';
  readonly uuid: string;
  readonly time: number;
  readonly run: string;
  readonly prompt: string;
  readonly cwd: string | undefined;
  readonly branch: string | undefined;
}

/**
 * Turns the transcript lines of one Claude Code session into the hook calls that would have
 * reported them. `isSidechain` marks a line of a subagent.
 */
export class TranscriptSession {
  readonly #session: string;
  #isStarted = false;
  #branch: string | undefined;
  /** Id of the latest turn. */
  #run: string | undefined;
  /** Whether the turn has no end yet. */
  #isTurnOpen = false;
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
  /** The latest text of the agent, unless it has used a tool since. */
  #lastMessage: { readonly time: number; readonly text: string } | undefined;
  /** Names of the tools, by id of the call. */
  readonly #calls = new BoundedMap<string>(MAX_OPEN);
  /**
   * Answers that may continue in the next line. Each line repeats the tokens, and the highest count
   * of output is the final one.
   */
  readonly #answers = new BoundedMap<{ readonly output: number; readonly step: TranscriptStep }>(
    MAX_OPEN,
  );
  /** Id of the last answer whose tokens were reported. */
  #counted: string | undefined;

  constructor(session: string) {
    this.#session = session;
  }

  /** Returns undefined for a line of an unknown form. */
  read(line: JsonObject, time: number): readonly TranscriptStep[] | undefined {
    const { type, subtype, uuid, message } = line;
    if (type === 'system') {
      if (subtype === 'turn_duration' || subtype === 'stop_hook_summary') return this.#endTurn();
      if (subtype !== 'compact_boundary' || !this.#isStarted) return [];
      return [
        this.#step(`compact ${ownString(line, 'uuid')}`, time, 'PostCompact', {
          trigger: firstString(line.compactMetadata, 'trigger'),
        }),
      ];
    }
    if (!isObject(message) || typeof uuid !== 'string') return undefined;
    if (type === 'assistant') return this.#readAnswer(line, message, time);
    if (type !== 'user') return undefined;
    const results = objects(message.content).filter((block) => block.type === 'tool_result');
    // The prompt of a subagent starts no turn. Its lines name the turn that they belong to.
    if (line.isSidechain === true) this.#run = firstString(line, 'promptId') ?? this.#run;
    // A line has only one `toolUseResult`. With several results, it is unclear to which one it
    // belongs.
    if (results.length > 0) {
      return results.flatMap((result) =>
        this.#readResult(result, line, results.length === 1 ? line.toolUseResult : undefined, time),
      );
    }
    return line.isSidechain === true ? [] : this.#readUser(line, uuid, time);
  }

  /** Ends what is open, because the next prompt or the end of the file has come. */
  end(): readonly TranscriptStep[] {
    return [...this.#startTurn(), ...this.#endTurn()];
  }

  #readUser(line: JsonObject, uuid: string, time: number): readonly TranscriptStep[] {
    const user = parseUserLine(line);
    if (user === 'nothing') return [];
    if (user === 'output') {
      if (this.#prompt?.kind === 'command') this.#prompt = undefined;
      return [];
    }
    if (user === 'interrupted') {
      const steps = [...this.#startTurn(), ...this.#countAnswers()];
      if (!this.#isTurnOpen) return steps;
      this.#isTurnOpen = false;
      return [
        ...steps,
        this.#step(
          `end ${String(this.#run)}`,
          time,
          'Interrupt',
          {},
          { type: 'run.cancelled', data: { by: 'user' } },
        ),
      ];
    }
    const steps = this.end();
    this.#isCopy = false;
    this.#prompt = {
      ...user,
      uuid,
      time,
      run: firstString(line, 'promptId') ?? uuid,
      cwd: firstString(line, 'cwd'),
      branch: firstString(line, 'gitBranch'),
    };
    return steps;
  }

  /**
   * Reports the prompt that waits for an answer. The first one starts the session. A slash command
   * without an answer starts no turn.
   */
  #startTurn(answer?: { readonly model: string | undefined }): readonly TranscriptStep[] {
    const prompt = this.#prompt;
    this.#prompt = undefined;
    if (prompt === undefined || (prompt.kind === 'command' && answer === undefined)) return [];
    const { run, time, cwd } = prompt;
    const start = this.#isStarted
      ? []
      : [
          this.#step(`session ${this.#session}`, time, 'SessionStart', {
            cwd,
            model: answer?.model,
          }),
        ];
    this.#isStarted = true;
    this.#run = run;
    this.#isTurnOpen = true;
    this.#lastMessage = undefined;
    return [
      ...start,
      this.#step(`prompt ${prompt.uuid}`, time, 'UserPromptSubmit', { prompt: prompt.prompt, cwd }),
      ...this.#changeBranch(prompt),
    ];
  }

  /** Reports the Git branch if it has changed. Outside of a repository, the agent writes `HEAD`. */
  #changeBranch({ branch, uuid, time }: Prompt): readonly TranscriptStep[] {
    if (branch === undefined || branch === 'HEAD' || branch === this.#branch) return [];
    this.#branch = branch;
    return [this.#step(`branch ${uuid}`, time, 'Branch', {}, branchEvent(AGENT, branch))];
  }

  #readAnswer(line: JsonObject, message: JsonObject, time: number): readonly TranscriptStep[] {
    const blocks = objects(message.content);
    const text = messageText(message.content);
    if (line.isSidechain === true) {
      return [...this.#readTokens(message, time), ...this.#useTools(blocks, line, time)];
    }
    if (this.#isCopiedAnswer(line, time)) {
      this.#isCopy = true;
      this.#prompt = undefined;
      return [];
    }
    if (line.isApiErrorMessage === true) {
      const steps = [...this.#startTurn({ model: undefined }), ...this.#countAnswers()];
      this.#isTurnOpen = false;
      return [
        ...steps,
        this.#step(`end ${String(this.#run)}`, time, 'StopFailure', {
          error: firstString(line, 'error'),
          error_details: text,
        }),
      ];
    }
    // Claude Code wrote this message, not a model.
    if (message.model === '<synthetic>') return [];
    const start = this.#startTurn({ model: firstString(message, 'model') });
    const steps = [
      ...start,
      ...this.#countAnswers(message.id),
      ...this.#readTokens(message, time),
      ...this.#useTools(blocks, line, time),
    ];
    if (blocks.some(({ type }) => type === 'tool_use')) this.#lastMessage = undefined;
    else if (text !== undefined) this.#lastMessage = { time, text };
    // An answer can take several lines. Wait for the one with the text, which becomes the summary.
    const isLast =
      typeof message.stop_reason === 'string' &&
      message.stop_reason !== 'tool_use' &&
      message.stop_reason !== 'pause_turn';
    return isLast && text !== undefined ? [...steps, ...this.#endTurn()] : steps;
  }

  /**
   * Returns whether an answer was copied from another session. Later versions of Claude Code name
   * the session that asked the model. In older ones, a copied answer has no `requestId`, and has
   * the same time as its prompt: the time of copying.
   */
  #isCopiedAnswer({ requestSessionId, requestId }: JsonObject, time: number): boolean {
    if (requestSessionId !== undefined) return requestSessionId !== this.#session;
    return requestId === undefined && (this.#isCopy || this.#prompt?.time === time);
  }

  #readTokens(message: JsonObject, time: number): readonly TranscriptStep[] {
    const id = firstString(message, 'id');
    const tokens = tokensOf(message);
    if (id === undefined || id === this.#counted || tokens.input + tokens.output === 0) return [];
    const step = this.#step(`answer ${id}`, time, 'Answer', {}, usageEvent(AGENT, tokens));
    if (tokens.output >= (this.#answers.get(id)?.output ?? 0)) {
      this.#answers.set(id, { output: tokens.output, step });
    }
    // The reason to stop comes with the final count.
    return typeof message.stop_reason === 'string' ? this.#countAnswer(id) : [];
  }

  #countAnswer(id: string): readonly TranscriptStep[] {
    const answer = this.#answers.get(id);
    if (answer === undefined) return [];
    this.#answers.delete(id);
    this.#counted = id;
    return [answer.step];
  }

  /**
   * Reports the tokens of the answers that broke off without a `stop_reason`. `except` is the id of
   * an answer that may still continue.
   */
  #countAnswers(except?: unknown): readonly TranscriptStep[] {
    return [...this.#answers.keys()]
      .filter((id) => id !== except)
      .flatMap((id) => this.#countAnswer(id));
  }

  #useTools(
    blocks: readonly JsonObject[],
    line: JsonObject,
    time: number,
  ): readonly TranscriptStep[] {
    return blocks.flatMap(({ type, id, name, input }) => {
      if (type !== 'tool_use' || typeof id !== 'string' || typeof name !== 'string') return [];
      this.#calls.set(id, name);
      return [
        this.#step(`call ${id}`, time, 'PreToolUse', {
          tool_name: name,
          tool_use_id: id,
          tool_input: input ?? null,
          agent_id: findSubagentId(line),
        }),
      ];
    });
  }

  #readResult(
    { tool_use_id: id, content, is_error }: JsonObject,
    line: JsonObject,
    response: unknown,
    time: number,
  ): readonly TranscriptStep[] {
    const name = typeof id === 'string' ? this.#calls.get(id) : undefined;
    if (typeof id !== 'string' || name === undefined) return [];
    this.#calls.delete(id);
    const step = (hook: string, members: object): TranscriptStep[] => [
      this.#step(`result ${id}`, time, hook, { ...members, agent_id: findSubagentId(line) }),
    ];
    // If a person denies a call, hooks only report that it has ended. So do we.
    if (line.toolDenialKind !== undefined || response === 'User rejected tool use') {
      return step('PostToolBatch', { tool_calls: [{ tool_use_id: id }] });
    }
    const call = { tool_name: name, tool_use_id: id };
    if (is_error === true) {
      return step('PostToolUseFailure', { ...call, error: messageText(content) });
    }
    return step('PostToolUse', { ...call, tool_response: response ?? content ?? null });
  }

  /**
   * Ends a turn that is still open. If the agent has used a tool last, the turn broke off, and the
   * next prompt cancels it.
   */
  #endTurn(): readonly TranscriptStep[] {
    const steps = this.#countAnswers();
    const last = this.#lastMessage;
    if (!this.#isTurnOpen || last === undefined) return steps;
    this.#isTurnOpen = false;
    return [
      ...steps,
      this.#step(`end ${String(this.#run)}`, last.time, 'Stop', {
        last_assistant_message: last.text,
      }),
    ];
  }

  /**
   * Steps with the same `id` count once. `event` replaces the mapping of `hook`, so `hook` can be a
   * name of our own, such as `Answer`.
   */
  #step(
    id: string,
    time: number,
    hook: string,
    members: object,
    event?: HookEvent,
  ): TranscriptStep {
    return transcriptStep(
      id,
      time,
      { session_id: this.#session, hook_event_name: hook, prompt_id: this.#run, ...members },
      event,
    );
  }
}

/** Older versions do not name the subagent. */
function findSubagentId(line: JsonObject): string | undefined {
  return line.isSidechain === true ? (firstString(line, 'agentId') ?? 'subagent') : undefined;
}

/**
 * Returns the tokens of an answer. The agent's `input_tokens` leaves out the cache, but our `input`
 * includes it.
 */
function tokensOf(message: JsonObject): ResponseTokens {
  const { usage } = message;
  const cacheRead = ownCount(usage, 'cache_read_input_tokens');
  const cacheWrite = ownCount(usage, 'cache_creation_input_tokens');
  return {
    model: firstString(message, 'model'),
    input: ownCount(usage, 'input_tokens') + cacheRead + cacheWrite,
    output: ownCount(usage, 'output_tokens'),
    cacheRead,
    cacheWrite,
    cacheWrite1h: ownCount(own(usage, 'cache_creation'), 'ephemeral_1h_input_tokens'),
  };
}

/**
 * Meaning of a line of the user. `output` comes from a command that the agent ran without a model.
 */
type UserLine = Pick<Prompt, 'kind' | 'prompt'> | 'interrupted' | 'output' | 'nothing';

/** Returns the meaning of a user line that has no tool results. */
function parseUserLine(line: JsonObject): UserLine {
  if (
    [
      line.isMeta,
      line.isCompactSummary,
      line.isVisibleInTranscriptOnly,
      line.repeatsCompactSummary,
    ].includes(true)
  ) {
    return 'nothing';
  }
  const content = own(line.message, 'content');
  const text = messageText(content);
  // A prompt can have no text, for example if it is only an image.
  if (text === undefined) {
    return content === '' || objects(content).length > 0
      ? { kind: 'prompt', prompt: '' }
      : 'nothing';
  }
  if (text.startsWith('[Request interrupted by user')) return 'interrupted';
  if (/^\s*<(?:local-command-|bash-|user-memory-)/.test(text)) return 'output';
  const name = /<command-name>([^<]*)<\/command-name>/.exec(text)?.[1];
  if (name === undefined || !text.trimStart().startsWith('<command-')) {
    return { kind: 'prompt', prompt: text };
  }
  const args = /<command-args>([^]*)<\/command-args>/.exec(text)?.[1] ?? '';
  return { kind: 'command', prompt: `${name} ${args}`.trim() };
}
