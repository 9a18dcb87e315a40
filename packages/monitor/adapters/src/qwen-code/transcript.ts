import {
  findTaskExit,
  findTaskReport,
  messageText,
  objects,
  own,
  ownCount,
  ownString,
  ownTime,
  type SessionCalls,
  type SessionHeader,
  sessionReader,
  thinkingText,
  type TranscriptFormat,
} from '@aepkit/adapter-kit';
import type { JsonObject, JsonValue } from '@aepkit/envelope';

import { readDisplay } from '../gemini-cli/diffs.js';
import { AGENT } from './adapter.js';

/**
 * The transcripts of Qwen Code: a file for each session. The file also has the tokens of the
 * session's subagents.
 */
export const transcript: TranscriptFormat = {
  folders: ['projects', '$QWEN_RUNTIME_DIR/projects'],
  files: /^[^/]+\/chats\/[^/]+\.jsonl$/,
  unsupportedFiles: /^[^/]+\/subagents\/.+\.jsonl$/,
  createReader: () => sessionReader(AGENT, parseHeader, readLine),
};

function parseHeader(line: JsonValue): SessionHeader {
  return {
    session: ownString(line, 'sessionId'),
    time: ownTime(line),
    cwd: ownString(line, 'cwd'),
    branch: ownString(line, 'gitBranch'),
    version: ownString(line, 'version'),
  };
}

/** Reports what a line means. Returns false if its form is unknown. */
function readLine(calls: SessionCalls, line: JsonValue): boolean {
  const id = ownString(line, 'uuid');
  if (id === undefined) return false;
  // The line is a copy from another session, and counts there.
  if (own(line, 'forkedFrom') !== undefined) {
    if (ownString(line, 'type') === 'assistant') calls.copies += 1;
    return true;
  }
  const parts = objects(own(own(line, 'message'), 'parts'));
  calls.at(ownTime(line));
  switch (ownString(line, 'type')) {
    case 'user':
      calls.branch(own(line, 'parentUuid'));
      readUser(calls, id, line);
      return true;
    case 'assistant':
      readResponse(calls, id, parts);
      return true;
    case 'tool_result':
      for (const { functionResponse } of parts) {
        readResult(calls, functionResponse, own(line, 'toolCallResult'));
      }
      return true;
    case 'system':
      if (own(line, 'subtype') === 'rewind') calls.branch(own(line, 'parentUuid'));
      calls.named(ownString(own(line, 'systemPayload'), 'customTitle') ?? '');
      readRequest(calls, id, own(own(line, 'systemPayload'), 'uiEvent'));
      return true;
    default:
      return false;
  }
}

/** The agent also writes to its model in the name of the user. */
function readUser(calls: SessionCalls, id: string, line: JsonValue): void {
  const text = messageText(own(own(line, 'message'), 'parts')) ?? '';
  const shown = ownString(own(line, 'systemPayload'), 'displayText');
  const subtype = ownString(line, 'subtype');
  const report = findTaskReport(text, ownTime(line));
  if (report !== undefined) calls.message(report);
  calls.exited(id, findTaskExit(text));

  if (subtype === 'goal_runtime') calls.startTurn(id, undefined);
  else if (subtype === 'mid_turn_user_message') calls.steer(id, shown ?? text);
  else if (subtype === 'notification' || subtype === 'cron') {
    calls.startNoticeTurn(id, shown ?? text);
  } else calls.startTurn(id, text);
}

function readResponse(calls: SessionCalls, id: string, parts: readonly JsonObject[]): void {
  calls.message({ id: `${id}.thinking`, kind: 'reasoning', text: thinkingText(parts) });
  calls.said(id, messageText(parts));
  const tools = parts.flatMap(({ functionCall }) => functionCall ?? []);
  for (const call of tools) {
    calls.startCall(ownString(call, 'id'), ownString(call, 'name'), own(call, 'args'));
  }
  if (tools.length > 0) return;
  calls.answered(messageText(parts));
  calls.endTurn();
}

function readResult(calls: SessionCalls, result: unknown, details: unknown): void {
  const id = ownString(result, 'id');
  const response = own(result, 'response');
  const error = ownString(response, 'error');
  if (ownString(details, 'status') === 'cancelled') {
    calls.endCall(id, 'unfinished');
  } else if (error === undefined) {
    // The output gets the name that it has in a real hook call of Qwen Code: `llmContent`.
    calls.endCall(id, 'completed', {
      llmContent: own(response, 'output') ?? null,
      ...readDisplay(details),
    });
  } else {
    calls.endCall(id, 'failed', error);
  }
}

/** The agent notes each request to a model, also those of subagents. */
function readRequest(calls: SessionCalls, id: string, request: unknown): void {
  const name = ownString(request, 'event.name');
  // The error of a subagent is the result of its call.
  if (name === 'qwen-code.api_error' && own(request, 'subagent_name') === undefined) {
    calls.errorLogged(ownString(request, 'error_message'), ownString(request, 'error_type'));
  }
  if (name !== 'qwen-code.api_response') return;
  const input = ownCount(request, 'input_token_count');
  // Providers differ in whether the output includes thoughts. The total always does.
  const output = Math.max(
    ownCount(request, 'output_token_count'),
    ownCount(request, 'total_token_count') - input,
  );
  calls.usage(id, {
    model: ownString(request, 'model'),
    input,
    output,
    cacheRead: ownCount(request, 'cached_content_token_count'),
  });
}
