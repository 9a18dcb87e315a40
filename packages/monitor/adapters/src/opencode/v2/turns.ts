// Makes turns of the messages of OpenCode 2, both for the plugin and for transcripts.
import {
  hasText,
  messageText,
  own,
  ownCount,
  ownString,
  type SessionCalls,
  toCommandExit,
} from '@aepkit/adapter-kit';
import { BoundedMap } from '@aepkit/utils';

import { COMPACT_PROMPT, endCall, findFeedback, readTokens } from '../results.js';
import { MAX_ITEMS } from '../sessions.js';

/** The tag in which OpenCode passes the report of a subagent to the model. */
const REPORT_TAGS = /^<subagent [^\n]*>\n|\n<\/subagent>$/g;

/** A response of the model, or a compaction. */
export interface Step {
  readonly id: string | undefined;
  readonly model: string | undefined;
  readonly text?: string | undefined;
  /** The message or the event with its `tokens`, `finish` and `error`. */
  readonly end: unknown;
}

/** What OpenCode puts around the output of a background command. */
const SHELL_TAGS = /^<shell [^]*?">\n|(?:\n\nExited with code \d+)?\n<\/shell>$/g;

/**
 * The turns of one session. OpenCode calls itself idle while a subagent works in the background.
 * Here the turn lasts until the agent has read the notices of its subagents.
 */
export class Turns {
  readonly #calls: SessionCalls;
  /** Ids of the subagents whose notice has not come yet. */
  readonly #background = new BoundedMap<true>(MAX_ITEMS);
  /** Description of the latest notice that no step has followed. */
  #notice: string | undefined;
  /** The open response, and the number of its texts. They have no ids of their own. */
  #step = { id: '', texts: 0 };
  #isCompacting = false;
  #isIdle = true;

  /** For the session of a subagent, `calls` must be set to that subagent before each method. */
  constructor(calls: SessionCalls) {
    this.#calls = calls;
  }

  /** The model gets a prompt of a person. */
  prompt(id: string, text: string | undefined): void {
    this.#isIdle = false;
    this.#calls.steer(id, text ?? '');
  }

  /** OpenCode has a notice for the model, such as the result of a subagent. */
  notice(id: string, message: unknown): void {
    this.#notice = ownString(message, 'description');
    const about = own(message, 'metadata');
    const output = ownString(message, 'text')?.replace(SHELL_TAGS, '');
    const isTail = own(about, 'truncated') === true;
    this.#calls.exited(
      id,
      toCommandExit(own(about, 'shellID'), own(about, 'exit'), output, { isTail }),
    );
    const subagent = ownString(about, 'childID');
    if (subagent === undefined) return;
    this.#background.delete(subagent);
    const text = ownString(message, 'text')?.replace(REPORT_TAGS, '');
    this.#calls.message({ id, kind: 'report', text, subagent });
  }

  /** The model starts a response. If no turn is open, a notice has made it continue. */
  startStep(id: string): void {
    if (!this.#calls.isWorking) this.#calls.startNoticeTurn(id, this.#notice);
    this.#calls.continued(id);
    this.#step = { id, texts: 0 };
    this.#notice = undefined;
    this.#isIdle = false;
  }

  /** The model has finished a text, or some reasoning. */
  endText(type: 'text' | 'reasoning', text: string | undefined): void {
    if (!hasText({ text })) return;
    this.#step.texts += 1;
    const id = `${this.#step.id}.${this.#step.texts}`;
    if (type === 'text') this.#calls.said(id, text);
    else this.#calls.message({ id, kind: 'reasoning', text });
  }

  /** A tool call has ended. `state` has its `content`, `metadata` and `error`. */
  endTool(id: string | undefined, state: unknown): void {
    const error = own(state, 'error');
    const metadata = own(state, 'metadata');
    const text = ownString(error, 'message') ?? messageText(own(state, 'content')) ?? '';
    const isDenied = ownString(error, 'type') === 'permission.rejected';
    if (isDenied) this.#calls.endCall(id, 'denied', findFeedback(text));
    else endCall(this.#calls, id, { isError: error !== undefined, text, metadata });

    const subagent = ownString(metadata, 'sessionID');
    const isInBackground = error === undefined && ownString(metadata, 'status') === 'running';
    if (subagent !== undefined && isInBackground) this.#background.set(subagent, true);
  }

  /** A response of the model has ended. */
  endStep({ id, model, text, end }: Step): void {
    this.#calls.usage(id, readTokens(end, model));
    const error = own(end, 'error');
    const finish = ownString(end, 'finish');
    if (error !== undefined) this.#noteError(error);
    else if (finish === 'tool-calls') this.#calls.unfinished();
    else this.#calls.answered(text, finish === 'length' ? finish : undefined);
  }

  /**
   * A command that the person has run with `!` has ended. It becomes a turn only now, because
   * OpenCode runs it in the background and takes prompts meanwhile. The caller leaves it out if the
   * model has worked since its start.
   *
   * @param shell the message or the event with its `command`, `status`, `exit` and `time`
   */
  endShell(id: string, shell: unknown, output: unknown): void {
    const calls = this.#calls;
    const command = ownString(shell, 'command');
    const time = own(shell, 'time');
    const endedAt = ownCount(time, 'completed');
    if (calls.isWorking || command === undefined || endedAt === 0) return;
    calls.at(ownCount(time, 'started') || ownCount(time, 'created'));
    calls.startTurn(id, `! ${command}`);
    calls.startCall(id, 'shell', { command });
    calls.at(endedAt);
    if (ownString(shell, 'status') === 'exited') {
      const text = ownString(output, 'output') ?? '';
      endCall(calls, id, { isError: false, text, metadata: shell });
      calls.answered();
    } else {
      calls.endCall(id, 'unfinished');
    }
    calls.endTurn();
  }

  /** A compaction starts. It is a turn if a person has asked for it. */
  startCompaction(id: string, reason: string | undefined): void {
    this.#isCompacting = reason === 'manual' && !this.#calls.isWorking;
    if (this.#isCompacting) this.#calls.startTurn(id, COMPACT_PROMPT);
  }

  /** A compaction has ended. */
  endCompaction({ id, model, end }: Step): void {
    this.#calls.usage(id, readTokens(end, model));
    const error = own(end, 'error');
    if (error === undefined) this.#calls.report('PostCompact', {}, id);
    if (!this.#isCompacting) return;
    if (error === undefined) this.#calls.answered();
    else this.#noteError(error);
  }

  /** OpenCode has stopped working. `outcome` is `succeeded`, `failed` or `interrupted`. */
  idle(outcome: string | undefined, error?: unknown): void {
    this.#isIdle = true;
    if (outcome === 'failed') this.#noteError(error);
    if (outcome === 'interrupted') this.#calls.unfinished();
    if (outcome !== 'succeeded') this.#background.clear();
    if (this.#background.size === 0) this.#calls.endTurn();
  }

  /** A subagent was interrupted, so the turn cannot count on its notice. */
  giveUpOn(subagent: string): void {
    if (!this.#background.has(subagent)) return;
    this.#background.delete(subagent);
    if (this.#isIdle) this.idle('succeeded');
  }

  #noteError(error: unknown): void {
    const type = ownString(error, 'type');
    if (type === 'aborted') this.#calls.unfinished();
    else this.#calls.failed(ownString(error, 'message'), type);
  }
}
