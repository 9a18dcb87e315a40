import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import type { CommonHook } from './common-hooks.js';
import { type AgentMessage, hasText } from './messages.js';
import type { PauseVerdict } from './steering.js';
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
  #time = 0;
  #subagent: string | undefined;
  #turn: string | undefined;
  #name: string | undefined;
  /** How the turn ends if nothing follows. Undefined between turns. */
  #ending:
    { readonly hook: CommonHook; readonly time: number; readonly members: Members } | undefined;
  /** The latest text of the agent, while it may still become the answer of the turn. */
  #said: (AgentMessage & { readonly time: number }) | undefined;
  /** Whether the agent itself has started a call, and none has ended since. */
  #isCalling = false;

  constructor(session: string, send: (step: TranscriptStep) => void) {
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
    const stepId = [this.#session, this.#turn, this.#subagent, hook, id].join(' ');
    // The end of a turn and a message bring their own time.
    const time = typeof members.time === 'number' ? members.time : this.#time;
    this.#send(transcriptStep(common, { id: stepId, time, members }));
  }

  /** Ends the open turn and starts the next. */
  startTurn(id: string, prompt: string | undefined): void {
    this.#startTurn(id, 'UserPromptSubmit', { prompt });
  }

  /** Ends the open turn, and starts one that the notice of a background task has caused. */
  startNoticeTurn(id: string, summary: string | undefined): void {
    this.#startTurn(id, 'BackgroundNotice', { summary });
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
    this.continued(id);
    this.#said = { id, text, time: this.#time };
    // A plugin can hear of a text after the call that follows it.
    if (this.#isCalling) this.#reportSaid();
  }

  /** Reports a message now, such as thinking. Those of subagents, and empty ones, are left out. */
  message(message: AgentMessage): void {
    if (this.#subagent === undefined && hasText(message)) {
      this.report('Message', { ...message }, message.id);
    }
  }

  /**
   * Notes an answer of the agent. If nothing follows, the turn has finished.
   *
   * @param reason why the model has stopped, in the agent's words, such as `length`
   */
  answered(text?: string, reason?: string): void {
    if (this.#subagent === undefined && text === this.#said?.text) this.#said = undefined;
    this.#setEnding('Stop', { last_assistant_message: text, stop_reason: reason });
  }

  /**
   * Notes that the agent continues its turn. If it had answered, this reports that answer, which
   * the end of the turn will not have. `id` must be new in this turn.
   */
  continued(id: string): void {
    if (this.#subagent !== undefined) return;
    const { members, time } = this.#ending ?? {};
    if (members?.last_assistant_message !== undefined) {
      this.report('EarlierAnswer', { ...members, time }, id);
    }
    this.unfinished();
  }

  /** Notes an error of the model. If nothing follows, the turn has failed. */
  failed(message: string | undefined, type?: string): void {
    this.#setEnding('StopFailure', { error: type, error_details: message });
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
    this.report(hook, { ...members, time });
  }

  /** Reports the start of a tool call, unless that call is already open, or lacks id or name. */
  startCall(id: string | undefined, name: string | undefined, input: JsonValue | undefined): void {
    if (id === undefined || name === undefined || this.#calls.has(id)) return;
    this.#calls.set(id, { tool_call_id: id, tool_name: name, tool_input: input });
    this.continued(id);
    if (this.#subagent === undefined) this.#isCalling = true;
    this.reportCall(id, 'PreToolUse');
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

  /** Reports the tokens of one response of a model, if there are any. */
  usage(id: string | undefined, tokens: ResponseTokens): void {
    if (tokens.input + tokens.output > 0) this.report('Usage', { ...tokens }, id);
  }

  /** Reports the name of the session if it is new. The name of a subagent does not count. */
  named(name: string): void {
    if (this.#subagent !== undefined || name === '' || name === this.#name) return;
    this.#name = name;
    this.report('SessionName', { name }, name);
  }

  #startTurn(id: string, hook: CommonHook, members: Members): void {
    if (this.#subagent !== undefined) return;
    this.endTurn();
    this.#turn = id;
    this.#isCalling = false;
    this.#ending = { hook: 'Interrupt', time: this.#time, members: {} };
    this.report(hook, members);
  }

  #reportSaid(): void {
    const said = this.#said;
    if (said === undefined || this.#subagent !== undefined) return;
    this.#said = undefined;
    this.report('Message', { ...said }, said.id);
  }

  #setEnding(hook: CommonHook, members: Members): void {
    this.#reportSaid();
    if (this.isWorking && this.#subagent === undefined) {
      this.#ending = { hook, time: this.#time, members };
    }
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
   * stopped. After `stop`, the call must not run. It needs a listener of {@link onMessage}.
   */
  passPausePoint(session: string): Promise<PauseVerdict>;
  /**
   * Resolves when the calls so far are written to the hook command, so that the agent can exit
   * without losing them. Waits at most a second.
   */
  flush(): Promise<void>;
}
