// Reads the messages of OpenCode 1, both for the plugin and for transcripts.
import {
  messageText,
  objects,
  own,
  ownCount,
  ownString,
  type SessionCalls,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';

import { endCall, isAborted, readTokens } from '../results.js';

/**
 * Returns the choices of a person in a message. A prompt without them would leave the plan mode.
 */
export function readChoices(message: unknown): object {
  const model = own(message, 'model');
  const variant = own(model, 'variant') ?? own(message, 'variant');
  return { agent: own(message, 'agent'), model, variant };
}

/** Returns the text of a message, without what OpenCode has added. */
export function textIn(parts: unknown): string | undefined {
  return messageText(objects(parts).filter(({ synthetic }) => synthetic !== true));
}

const TASK_NOTICE =
  /^<task id="([\w-]{1,200})" state="(?:completed|error)">(?:\n<summary>([^<]*))?/;
const TASK_RESULT = /^(?:.*\n){1,5}?<task_(result|error)>\n([^]*)\n<\/task_\1>/;

/**
 * Reports the result of a background subagent, and returns the summary of that notice. Undefined if
 * the parts of this user message have none.
 */
export function readTaskNotice(
  calls: SessionCalls,
  id: string,
  parts: unknown,
): string | undefined {
  const notice = messageText(objects(parts).filter(({ synthetic }) => synthetic === true)) ?? '';
  const [, subagent, summary = ''] = TASK_NOTICE.exec(notice) ?? [];
  if (subagent === undefined) return undefined;
  calls.message({ id, kind: 'report', text: TASK_RESULT.exec(notice)?.[2], subagent });
  return summary;
}

/** Returns whether a part of a message says that a person has asked for a compaction. */
export function isCompactCommand(part: unknown): boolean {
  return ownString(part, 'type') === 'compaction' && own(part, 'auto') === false;
}

/** Returns whether a part of a message says that the next call is a person's command after `!`. */
export function isShellNotice(part: unknown): boolean {
  const isSynthetic = own(part, 'synthetic') === true;
  return isSynthetic && ownString(part, 'text') === 'The following tool was executed by the user';
}

/**
 * Starts the turn of a command after `!`. It has no call, because OpenCode does not say whether the
 * command has failed.
 */
export function startShell(calls: SessionCalls, id: string, part: unknown): void {
  const command = ownString(own(own(part, 'state'), 'input'), 'command');
  calls.startTurn(id, `! ${command ?? ''}`);
}

/** Notes how the turn of a command after `!` ends, unless the command still runs. */
export function endShell(calls: SessionCalls, part: unknown): void {
  const state = own(part, 'state');
  if (ownString(state, 'status') !== 'completed') return;
  if (isAborted(ownString(state, 'output') ?? '')) calls.unfinished();
  else calls.answered();
}

/**
 * Reports the end of a tool call, unless the call is still open. `part` is the part of a message
 * that describes the call.
 */
export function endTool(calls: SessionCalls, part: unknown): void {
  const state = own(part, 'state');
  const status = ownString(state, 'status');
  if (status !== 'completed' && status !== 'error') return;
  endCall(calls, ownString(part, 'callID'), {
    isError: status === 'error',
    text: ownString(state, 'error') ?? ownString(state, 'output') ?? '',
    metadata: own(state, 'metadata'),
  });
}

/** Returns whether a part of a response is a text or reasoning that the model has finished. */
export function isFinishedText(part: unknown): boolean {
  const type = ownString(part, 'type');
  return (type === 'text' || type === 'reasoning') && ownCount(own(part, 'time'), 'end') > 0;
}

/** Reports a part for which {@link isFinishedText} is true. */
export function readText(calls: SessionCalls, part: unknown): void {
  const id = ownString(part, 'id') ?? '';
  if (ownString(part, 'type') === 'text') calls.said(id, textIn([part]));
  else calls.message({ id, kind: 'reasoning', text: ownString(part, 'text') });
}

/** State of a turn that the end of a response needs. */
export interface TurnState {
  /** Latest text of the model. */
  text?: string | undefined;
  /** Id of the latest message in which a person has asked for a compaction. */
  compactCommand?: string | undefined;
  /** Id of the latest message in which a person has run a command after `!`. */
  shellCommand?: string | undefined;
  /** Id of the call of the latest such command. */
  shellCall?: string | undefined;
  /** Id of the latest message with the summary of a compaction. It is not for the person. */
  summary?: string | undefined;
  /** Start of the first call of the open response, in milliseconds since 1970. */
  calledAt?: number | undefined;
}

/** Reports the tokens of a complete response, and notes what it means for the turn. */
export function endResponse(calls: SessionCalls, info: unknown, turn: TurnState): void {
  calls.usage(ownString(info, 'id'), readTokens(info, ownString(info, 'modelID')));

  const error = own(info, 'error');
  const isAtLimit = ownString(info, 'finish') === 'length' || isLengthError(error);
  if (isAtLimit && own(info, 'summary') !== true) calls.answered(turn.text, 'length');
  else if (error !== undefined) noteError(calls, error);
  else if (ownString(info, 'finish') === 'tool-calls' || isEmpty(info, turn)) calls.unfinished();
  // `summary` marks the message that OpenCode writes when it compacts a session. That message is
  // not an answer to the user.
  else if (own(info, 'summary') !== true) calls.answered(turn.text);
  else if (ownString(info, 'parentID') === turn.compactCommand) calls.answered();
}

/**
 * If a person interrupts the wait for a retry, OpenCode completes the response without an error.
 */
function isEmpty(info: unknown, { text }: TurnState): boolean {
  const hasOutput = text !== undefined || ownCount(own(info, 'tokens'), 'output') > 0;
  return !hasOutput && own(info, 'finish') === undefined && own(info, 'summary') !== true;
}

/** Notes an error of OpenCode. An interruption is one of them. */
export function noteError(calls: SessionCalls, error: JsonValue | undefined): void {
  const name = ownString(error, 'name');
  if (name === 'MessageAbortedError') calls.unfinished();
  else if (!isLengthError(error)) calls.failed(ownString(own(error, 'data'), 'message'), name);
}

/** A turn that ends at a limit of tokens has not failed (AEP-0002 Annex A). */
function isLengthError(error: unknown): boolean {
  return ownString(error, 'name') === 'MessageOutputLengthError';
}

/** Reports the status of a session if it is a retry. `busy` and `idle` repeat what turns say. */
export function reportRetry(calls: SessionCalls, status: unknown): void {
  if (ownString(status, 'type') !== 'retry') return;
  calls.report('Retry', { attempt: own(status, 'attempt'), message: own(status, 'message') });
}
