// Reads Cline's messages for both the plugin and transcripts, which name some fields differently.
import type { JsonObject, JsonValue } from '@aepkit/envelope';

import {
  messageText,
  objects,
  own,
  ownCount,
  ownNumber,
  ownString,
  parseEmbedded,
  type SessionCalls,
  thinkingText,
} from '../kit/index.js';

/** Returns what the user typed, or undefined for tool results and Cline's own reminders. */
export function findPrompt(message: unknown): string | undefined {
  if (ownString(message, 'role') !== 'user') return undefined;
  if (ownString(own(message, 'metadata'), 'displayRole') === 'system') return undefined;
  const text = messageText(own(message, 'content'));
  if (text?.startsWith('[SYSTEM]') === true) return undefined;
  return text?.replace(/^<user_input[^>]*>|<\/user_input>$/g, '');
}

/** Reports a model response's usage, text and tool calls. */
export function readResponse(calls: SessionCalls, message: unknown): void {
  const metrics = own(message, 'metrics');
  calls.usage(ownString(message, 'id'), {
    model: ownString(own(message, 'modelInfo'), 'id'),
    input: ownCount(metrics, 'inputTokens'),
    output: ownCount(metrics, 'outputTokens') + ownCount(metrics, 'reasoningTokenCount'),
    cacheRead: ownCount(metrics, 'cacheReadTokens'),
    cacheWrite: ownCount(metrics, 'cacheWriteTokens'),
    usd: ownNumber(metrics, 'cost'),
  });
  const parts = objects(own(message, 'content'));
  const messageId = ownString(message, 'id') ?? '';
  calls.message({ id: `${messageId}.thinking`, kind: 'reasoning', text: thinkingText(parts) });
  calls.said(messageId, messageText(parts));

  const tools = parts.filter(({ type }) => type === 'tool-call' || type === 'tool_use');
  if (tools.length === 0) calls.answered(messageText(parts));
  for (const part of tools) {
    const id = ownString(part, 'toolCallId') ?? ownString(part, 'id');
    const name = ownString(part, 'toolName') ?? ownString(part, 'name');
    calls.startCall(id, name, part.input);
    if (name === 'ask_question') calls.reportCall(id, 'Question');
    // If Cline runs unattended, it ends the turn with this tool.
    if (name === 'submit_and_exit') calls.answered(ownString(part.input, 'summary'));
  }
}

export function readResults(calls: SessionCalls, message: unknown): void {
  for (const part of objects(own(message, 'content'))) {
    const id = ownString(part, 'toolCallId') ?? ownString(part, 'tool_use_id');
    if (id !== undefined) readResult(calls, id, part);
  }
}

/** Only the error text reveals that a call was aborted or denied. */
function readResult(calls: SessionCalls, id: string, part: JsonObject): void {
  const output = toResults(part.output ?? part.content);
  const isError = (part.isError ?? part.is_error) === true;
  const error = isError
    ? (ownString(output, 'error') ?? messageText(output) ?? '')
    : findFailure(output);

  if (error === undefined) {
    // A call with several commands or files has a list of results. Join them into one string.
    const joinedText = messageText(objects(output).map(({ result }) => ({ text: result })));
    calls.endCall(id, 'completed', joinedText ?? output);
  } else if (error === 'Command failed: Command was aborted') {
    calls.endCall(id, 'unfinished');
  } else if (error.includes('tool call was rejected by the user')) {
    calls.endCall(id, 'denied');
  } else {
    calls.endCall(id, 'failed', error);
  }
}

/**
 * Most tools return a list of results. `editor` and `apply_patch` return just one, which
 * transcripts store as a JSON string.
 */
function toResults(output: JsonValue | undefined): JsonValue | undefined {
  const isJson = typeof output === 'string' && output.startsWith('{"query":');
  const result = isJson ? parseEmbedded(output) : output;
  return result !== undefined && own(result, 'query') !== undefined ? [result] : output;
}

/** One call can run several commands or read several files, and fails if any of them does. */
function findFailure(output: unknown): string | undefined {
  const failures = objects(output).filter(({ success }) => success === false);
  return failures.length === 0
    ? undefined
    : failures.map(({ result, error }) => messageText(result) ?? messageText(error)).join('\n');
}
