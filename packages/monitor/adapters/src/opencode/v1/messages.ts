// Reads OpenCode 1's messages for both the plugin and transcripts.
import type { JsonValue } from '@aepkit/envelope';

import {
  messageText,
  objects,
  own,
  ownCount,
  ownString,
  type SessionCalls,
} from '../../kit/index.js';
import { endCall, isAborted, readTokens } from '../results.js';

/** Returns the user's mode and model. A prompt sent without them would exit plan mode. */
export function readPromptSettings(message: unknown): object {
  const model = own(message, 'model');
  const variant = own(model, 'variant') ?? own(message, 'variant');
  return { agent: own(message, 'agent'), model, variant };
}

/** Returns a message's text, excluding the parts that OpenCode added. */
export function readVisibleText(parts: unknown): string | undefined {
  return messageText(objects(parts).filter(({ synthetic }) => synthetic !== true));
}

const TASK_NOTICE =
  /^<task id="([\w-]{1,200})" state="(?:completed|error)">(?:\n<summary>([^<]*))?/;
const TASK_RESULT = /^(?:.*\n){1,5}?<task_(result|error)>\n([^]*)\n<\/task_\1>/;

/**
 * If this user message is a background subagent's notice, reports its result and returns its
 * summary.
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

export function isCompactCommand(part: unknown): boolean {
  return ownString(part, 'type') === 'compaction' && own(part, 'auto') === false;
}

/** Returns whether a message part announces that the next call is the user's `!` command. */
export function isShellNotice(part: unknown): boolean {
  const isSynthetic = own(part, 'synthetic') === true;
  return isSynthetic && ownString(part, 'text') === 'The following tool was executed by the user';
}

/** Starts the turn and the call of a `!` command. */
export function startShell(calls: SessionCalls, id: string, part: unknown): void {
  const command = ownString(own(own(part, 'state'), 'input'), 'command');
  calls.startTurn(id, `! ${command ?? ''}`);
  calls.startCall(ownString(part, 'callID'), 'bash', { command: command ?? '' });
}

/** Records the outcome of a `!` command's turn, unless it's still running. */
export function endShell(calls: SessionCalls, part: unknown): void {
  const state = own(part, 'state');
  if (ownString(state, 'status') !== 'completed') return;
  const output = ownString(state, 'output') ?? '';
  const id = ownString(part, 'callID');
  // OpenCode doesn't say whether it failed.
  calls.reportCall(id, 'PostToolUse', { tool_response: output, is_unknown: true });
  calls.endCall(id, 'unfinished');
  if (!isAborted(output)) calls.answered();
}

/** Reports the end of the tool call in a message part, unless it's still running. */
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

/** Returns whether a part is text or reasoning that has finished streaming. */
export function isFinishedText(part: unknown): boolean {
  const type = ownString(part, 'type');
  return (type === 'text' || type === 'reasoning') && ownCount(own(part, 'time'), 'end') > 0;
}

/** Reports a part for which {@link isFinishedText} is true. */
export function readText(calls: SessionCalls, part: unknown): void {
  const id = ownString(part, 'id') ?? '';
  if (ownString(part, 'type') === 'text') calls.said(id, readVisibleText([part]));
  else calls.message({ id, kind: 'reasoning', text: ownString(part, 'text') });
}

/** What we need to remember about a turn to interpret its responses. */
export interface TurnState {
  /** The model's latest text. */
  text?: string | undefined;
  /** The message id of the latest manual compaction. */
  compactCommand?: string | undefined;
  /** The message id of the latest `!` command. */
  shellCommand?: string | undefined;
  /** The call id of the latest `!` command. */
  shellCall?: string | undefined;
  /** The message id of the latest compaction summary, which isn't meant for the user. */
  summary?: string | undefined;
  /** When the current response's first call started, in milliseconds since 1970. */
  calledAt?: number | undefined;
}

/** Reports a completed response's usage, and updates the turn's state. */
export function endResponse(calls: SessionCalls, info: unknown, turn: TurnState): void {
  calls.usage(ownString(info, 'id'), readTokens(info, ownString(info, 'modelID')));

  const error = own(info, 'error');
  const finish = ownString(info, 'finish') ?? 'stop';
  const isAtLimit = finish === 'length' || isLengthError(error);
  if (isAtLimit && own(info, 'summary') !== true) calls.answered(turn.text, 'length');
  else if (error !== undefined) reportError(calls, error);
  else if (finish === 'tool-calls' || isEmpty(info, turn)) calls.unfinished();
  else if (finish !== 'stop' && finish !== 'length') calls.unknownEnd();
  // `summary` marks a compaction summary, which isn't an answer to the user.
  else if (own(info, 'summary') !== true) calls.answered(turn.text);
  else if (ownString(info, 'parentID') === turn.compactCommand) calls.answered();
}

/** If the user interrupts a retry delay, OpenCode completes the response without an error. */
function isEmpty(info: unknown, { text }: TurnState): boolean {
  const hasOutput = text !== undefined || ownCount(own(info, 'tokens'), 'output') > 0;
  return !hasOutput && own(info, 'finish') === undefined && own(info, 'summary') !== true;
}

/** OpenCode also reports interruptions as errors. */
export function reportError(calls: SessionCalls, error: JsonValue | undefined): void {
  const name = ownString(error, 'name');
  if (name === 'MessageAbortedError') calls.unfinished();
  else if (!isLengthError(error)) calls.failed(ownString(own(error, 'data'), 'message'), name);
}

/** Hitting the token limit doesn't fail a turn (AEP-0002 Annex A). */
function isLengthError(error: unknown): boolean {
  return ownString(error, 'name') === 'MessageOutputLengthError';
}

/** The other statuses, `busy` and `idle`, are already implied by turns. */
export function reportRetry(calls: SessionCalls, status: unknown): void {
  if (ownString(status, 'type') !== 'retry') return;
  calls.report('Retry', { attempt: own(status, 'attempt'), message: own(status, 'message') });
}
