import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import type { CommandExit } from './command-exit.js';
import type { CommonHook } from './common-hooks.js';
import { type AgentMessage, hasText } from './messages.js';
import { findNotice } from './prompts.js';
import { type Rewind, TurnStarts } from './rewinds.js';
import type { ResponseTokens } from './tokens.js';
import { type TranscriptStep, transcriptStep } from './transcript.js';

/** Maximum number of tool calls without an end that a session remembers. */
const MAX_OPEN_CALLS = 1000;
/**
 * A prompt within this many milliseconds after the last step of a turn counts as typed while the
 * agent worked. See `steer`.
 */
const MAX_STEER_MS = 5000;

type Members = Readonly<Record<string, JsonValue | undefined>>;

/**
 * Reports what happens in one session as calls of the common hooks; see `commonSpec`. A plugin and
 * a reader of transcripts that both use it name turns and calls alike, so an import does not add
 * again what the plugin has reported.
 */
export class SessionCalls {
  /** Number of answers that a reader has left out, because they are copies from another session. */
  copies = 0;
  readonly #session: string;
  readonly #send: (step: TranscriptStep) => void;
  readonly #calls = new BoundedMap<Members>(MAX_OPEN_CALLS);
  readonly #starts = new TurnStarts();
  #time = 0;
  #subagent: string | undefined;
  #turn: string | undefined;
  /**
   * The prompt after which steps are named. A turn that `#reopen` starts leaves it as it is,
   * so that a step keeps the name under which earlier versions have stored it.
   */
  #prompt: string | undefined;
  /** Tells the end of reopened work from the earlier ends after the same prompt. */
  #endId = '';
  /** A notice that has come between turns. */
  #notice: { readonly id: string; readonly time: number; readonly summary: string } | undefined;
  #name: string | undefined;
  /** How the turn ends if nothing follows. Undefined between turns. */
  #ending:
    { readonly hook: CommonHook; readonly time: number; readonly members: Members } | undefined;
  /** The latest text of the agent, while it may still become the answer of the turn. */
  #said: (AgentMessage & { readonly time: number }) | undefined;
  /** Whether the agent itself has started a call, and none has ended since. */
  #isCalling = false;
  readonly #reopens: boolean;

  /**
   * @param reopens whether an answer or a call outside of any turn opens one. A reader needs that,
   *   but a plugin can hear of things after the end of their turn. Default false
   */
  constructor(session: string, send: (step: TranscriptStep) => void, reopens = false) {
    this.#reopens = reopens;
    this.#session = session;
    this.#send = send;
  }

  /** Whether a turn has started and not ended. */
  get isWorking(): boolean {
    return this.#ending !== undefined;
  }

  /** Whether the open turn finishes if nothing follows. */
  get hasAnswered(): boolean {
    return this.#ending?.hook === 'Stop';
  }

  /** Whether the open turn fails if nothing follows. */
  get hasFailed(): boolean {
    return this.#ending?.hook === 'StopFailure';
  }

  /** Whether any turn has started. */
  get hasTurn(): boolean {
    return this.#turn !== undefined;
  }

  /**
   * Sets the time and the subagent for the next reports. Its prompts and
   * answers do not start or end turns.
   *
   * @param time milliseconds since 1970. If it is 0 or NaN, the last time stays
   * @param subagent id of a subagent. Default: the agent itself
   */
  at(time: number, subagent?: string): this {
    if (time > 0) this.#time = time;
    this.#subagent = subagent;
    return this;
  }

  /**
   * Reports a hook call. If a turn has several calls of this hook, give each its own `id`.
   * Otherwise an import drops them as duplicates.
   */
  report(hook: string, members: Members = {}, id = ''): void {
    const common = {
      session_id: this.#session,
      hook_event_name: hook,
      time: this.#time,
      turn_id: this.#turn,
      agent_id: this.#subagent,
    };
    const stepId = [this.#session, this.#prompt, this.#subagent, hook, id].join(' ');
    // The end of a turn and a message bring their own time.
    const time = typeof members.time === 'number' ? members.time : this.#time;
    this.#send(transcriptStep(common, { id: stepId, time, members }));
  }

  /**
   * Ends the open turn and starts the next.
   *
   * @param prompt empty if a person's prompt has no text. Undefined if no person wrote it
   */
  startTurn(id: string, prompt: string | undefined): void {
    // Nobody has interrupted the open turn.
    if (prompt === undefined && this.#ending?.hook === 'Interrupt') this.answered();
    this.#startTurn(id, 'UserPromptSubmit', { prompt });
  }

  /** Ends the open turn, and starts one that the notice of a background task has caused. */
  startNoticeTurn(id: string, text = ''): void {
    this.#startTurn(id, 'BackgroundNotice', { summary: findNotice(text) ?? text });
  }

  /**
   * Notes that the agent has told its model of something, such as the end of a background task.
   * Between turns, the work that follows is a turn of its own.
   */
  noticed(id: string, text = ''): void {
    if (this.#subagent !== undefined || this.isWorking) return;
    this.#notice = { id, time: this.#time, summary: findNotice(text) ?? text };
  }

  /**
   * Starts a turn with a prompt that may have been typed while the agent worked. If the last step
   * of the open turn was less than 5 seconds before, that turn counts as finished, not cancelled.
   */
  steer(id: string, prompt: string | undefined): void {
    if (this.#ending?.hook === 'Interrupt' && this.#time - this.#ending.time < MAX_STEER_MS) {
      this.answered();
    }
    this.startTurn(id, prompt);
  }

  /**
   * Notes a text of the agent. It becomes a message when anything follows but {@link answered} with
   * the same text. So an answer is stored once. Texts of subagents are left out.
   *
   * @param id see {@link AgentMessage.id}
   */
  said(id: string, text: string | undefined): void {
    if (this.#subagent !== undefined || !hasText({ text })) return;
    this.#reopen(id);
    this.continued(id);
    this.#said = { id, text, time: this.#time };
    // A plugin can hear of a text after the call that follows it.
    if (this.#isCalling) this.#reportSaid();
  }

  /** Reports a message now, such as thinking. Those of subagents, and empty ones, are left out. */
  message(message: AgentMessage): void {
    if (this.#subagent !== undefined || !hasText(message)) return;
    if (message.kind !== 'report') this.#reopen(message.id);
    this.report('Message', { ...message }, message.id);
  }

  /**
   * Notes an answer of the agent. If nothing follows, the turn has finished.
   *
   * @param reason why the model has stopped, in the agent's words, such as `length`
   */
  answered(text?: string, reason?: string): void {
    if (hasText({ text })) this.#reopen(String(this.#time));
    if (this.#subagent === undefined && text === this.#said?.text) this.#said = undefined;
    this.#setEnding('Stop', { last_assistant_message: text, stop_reason: reason });
  }

  /**
   * Notes that the agent continues its turn. If it had answered, this reports that answer, which
   * the end of the turn will not have. `id` must be new in this turn.
   */
  continued(id: string): void {
    this.#setEnding('Interrupt', {}, id);
  }

  /** Notes an error of the model. If nothing follows, the turn has failed. */
  failed(message: string | undefined, type?: string): void {
    this.#setEnding('StopFailure', { error: type, error_details: message });
  }

  /** Notes an error that may not belong to the turn. It can't fail one that has its answer. */
  errorLogged(message: string | undefined, type?: string): void {
    if (!this.hasAnswered) this.failed(message, type);
  }

  /** Notes that the agent has not finished. If nothing follows, the turn was cancelled. */
  unfinished(): void {
    this.#setEnding('Interrupt', {});
  }

  /**
   * Ends the open turn as finished, failed or cancelled, depending on the last call of `answered`,
   * `failed` or `unfinished`.
   */
  endTurn(): void {
    this.#reportSaid();
    if (this.#ending === undefined || this.#subagent !== undefined) return;
    const { hook, time, members } = this.#ending;
    this.#ending = undefined;
    this.report(hook, { ...members, time }, this.#endId);
  }

  /** Reports the start of a tool call, unless that call is already open, or lacks id or name. */
  startCall(id: string | undefined, name: string | undefined, input: JsonValue | undefined): void {
    if (id === undefined || name === undefined || this.#calls.has(id)) return;
    this.#calls.set(id, { tool_call_id: id, tool_name: name, tool_input: input });
    this.#reopen(id);
    this.continued(id);
    if (this.#subagent === undefined) this.#isCalling = true;
    this.reportCall(id, 'PreToolUse');
  }

  /** Returns whether a tool call has started and not ended. */
  isOpenCall(id: string): boolean {
    return this.#calls.has(id);
  }

  /** Returns the input of an open tool call. */
  inputOf(id: string | undefined): JsonValue | undefined {
    return this.#calls.get(id ?? '')?.tool_input;
  }

  /**
   * Reports a hook call about an open tool call. Returns false, and reports nothing, if there is no
   * such call.
   */
  reportCall(id: string | undefined, hook: string, members: Members = {}): boolean {
    const call = this.#calls.get(id ?? '');
    if (call !== undefined) this.report(hook, { ...call, ...members }, id);
    return call !== undefined;
  }

  /**
   * Reports the end of an open tool call. `denied`: a person did not allow it, and `output` is
   * their reason. `unfinished`: it was interrupted, and ends with its turn.
   */
  endCall(
    id: string | undefined,
    outcome: 'completed' | 'failed' | 'denied' | 'unfinished',
    output?: JsonValue,
  ): void {
    if (outcome === 'completed') this.reportCall(id, 'PostToolUse', { tool_response: output });
    if (outcome === 'failed') this.reportCall(id, 'PostToolUseFailure', { error: output });
    if (outcome === 'denied') {
      this.reportCall(id, 'PermissionReply', { allowed: false, reason: output });
    }
    if (this.#subagent === undefined) this.#isCalling = false;
    this.#calls.delete(id ?? '');
    // Moves the time of the ending forward, so that a cancelled turn ends with its last call.
    if (this.#ending?.hook === 'Interrupt' && this.#said === undefined) this.unfinished();
  }

  /** Reports the end of a command that has outlasted its call, if there is one. */
  exited(id: string, exit: CommandExit | undefined): void {
    if (exit !== undefined) this.report('CommandExit', exit, id);
  }

  /** Reports the tokens and the cost of one response of a model, if it has any. */
  usage(id: string | undefined, tokens: ResponseTokens): void {
    const { input, output, usd = 0 } = tokens;
    if (input + output === 0 && !(usd > 0)) return;
    if (this.#notice !== undefined) this.#reopen(this.#notice.id);
    this.report('Usage', { ...tokens, usd: usd > 0 ? usd : undefined }, id);
  }

  /** Reports the name of the session if it is new. The name of a subagent does not count. */
  named(name: string): void {
    if (this.#subagent !== undefined || name === '' || name === this.#name) return;
    this.#name = name;
    this.report('SessionName', { name }, name);
  }

  /** Reports that a person has taken back a turn and all after it. Ignores any other id. */
  takeBack(turn: string | undefined): void {
    this.#reportRewind(this.#starts.takeBack(turn, this.#time));
  }

  /** Call it before each prompt if the lines form a tree. See {@link TurnStarts.branch}. */
  branch(parent: unknown): void {
    this.#reportRewind(this.#starts.branch(parent, this.#time));
  }

  #reportRewind(rewind: Rewind | undefined): void {
    if (rewind !== undefined) this.report('Rewind', rewind, String(rewind.since));
  }

  #startTurn(id: string, hook: CommonHook, members: Members): void {
    if (this.#subagent !== undefined) return;
    this.endTurn();
    this.#turn = id;
    this.#prompt = id;
    this.#starts.add(this.#time, id);
    this.#endId = '';
    this.#notice = undefined;
    this.#isCalling = false;
    this.#ending = { hook: 'Interrupt', time: this.#time, members: {} };
    this.report(hook, members);
  }

  /** Work outside of any turn belongs to the notice before it, or else to the latest turn. */
  #reopen(id: string): void {
    if (!this.#reopens || this.isWorking || this.#subagent !== undefined) return;
    const notice = this.#notice;
    const isFirst = !this.hasTurn;
    this.#notice = undefined;
    this.#endId = id;
    this.#isCalling = false;
    this.#ending = { hook: 'Interrupt', time: this.#time, members: {} };
    if (notice === undefined && !isFirst) return;
    this.#turn = notice?.id ?? id;
    if (notice === undefined) this.report('UserPromptSubmit', {}, id);
    else this.report('BackgroundNotice', { summary: notice.summary, time: notice.time }, notice.id);
  }

  #reportSaid(): void {
    const said = this.#said;
    if (said === undefined || this.#subagent !== undefined) return;
    this.#said = undefined;
    this.report('Message', { ...said }, said.id);
  }

  /** @param id names the answer that this ending replaces, if there is one */
  #setEnding(hook: CommonHook, members: Members, id?: string): void {
    const before = this.#ending;
    if (this.#subagent !== undefined) return;
    const answer = before?.members.last_assistant_message;
    const isAnswered = typeof answer === 'string' && hasText({ text: answer });
    // Some agents follow their answer with an empty message.
    if (isAnswered && hook === 'Stop' && (members.last_assistant_message ?? '') === '') return;
    if (isAnswered && answer !== members.last_assistant_message) {
      const earlier = { ...before?.members, time: before?.time };
      this.report('EarlierAnswer', earlier, id ?? `answer ${before?.time}`);
    }
    this.#reportSaid();
    if (before !== undefined) this.#ending = { hook, time: this.#time, members };
  }
}

/** A message of the collector to a plugin. `stop` asks it to end the turn of the session. */
export interface PluginMessage extends JsonObject {
  readonly type: string;
  readonly session: string;
}

/**
 * Connection of a plugin to aepkit. An agent without hook commands loads a plugin into its own
 * process. Its package exports `createPlugin(host)` from the entry `./plugin`, and `@aepkit/agents`
 * provides the host. No method throws, and only `passPausePoint` waits for the collector.
 */
export interface PluginHost {
  /** Returns milliseconds since 1970. */
  now(): number;
  /** Creates the reporter of a session. */
  session(id: string): SessionCalls;
  /**
   * Returns a handler for the agent that never fails and has no result, whatever `handler` does.
   */
  guard<Args extends unknown[]>(
    handler: (...args: Args) => unknown,
  ): (...args: Args) => Promise<void>;
  /**
   * Adds a listener for answers that people give in aepkit. It gets the `output` of the adapter,
   * parsed. Returns a function that removes it.
   */
  onOutput(listener: (output: JsonValue) => unknown): () => void;
  /**
   * Adds a listener for the messages of the collector. A session gets messages from its
   * `SessionStart` to its `SessionEnd`. Returns a function that removes the listener.
   */
  onMessage(listener: (message: PluginMessage) => unknown): () => void;
  /**
   * Call it before a tool call runs. It resolves immediately, unless the session is paused or
   * stopped, or has reported a Git command that a guardrail may hold. If it resolves to a string,
   * the call must not run, and the model should get that as the reason. Undefined lets it run.
   * It needs a listener of {@link onMessage}.
   */
  passPausePoint(session: string): Promise<string | undefined>;
  /**
   * Resolves when the calls so far are written to the hook command, so that the agent can exit
   * without losing them. Waits at most a second.
   */
  flush(): Promise<void>;
}
