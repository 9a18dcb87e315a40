import { countOf, objects, own, type SessionCalls, type SessionHeader, sessionReader, textOf, timeOf, type TranscriptFormat } from '@aepkit/emitter/hooks';
import type { JsonValue } from '@aepkit/envelope';

import { AGENT } from './agent.js';
import { commandError, hookName } from './tools.js';

/** The transcripts of GitHub Copilot CLI: a file for each session, which includes its helpers. */
export const transcript: TranscriptFormat = {
  folders: ['session-state'],
  files: /^[^/]+\/events\.jsonl$/,
  followedFile: (session) => `${session}/events.jsonl`,
  createReader: () => sessionReader(AGENT, headerOf, readLine),
};

function headerOf(line: JsonValue): SessionHeader {
  const data = own(line, 'data');
  return {
    session: textOf(data, 'sessionId'),
    time: timeOf(data, 'startTime'),
    cwd: textOf(own(data, 'context'), 'cwd'),
    model: textOf(data, 'selectedModel'),
    version: textOf(data, 'copilotVersion'),
  };
}

function readLine(calls: SessionCalls, line: JsonValue, header: SessionHeader): boolean {
  const id = textOf(line, 'id');
  const time = timeOf(line);
  if (id === undefined || Number.isNaN(time)) return false;
  // Lines from before the session are copies from another one.
  if (time >= header.time) readEntry(calls.at(time, textOf(line, 'agentId')), id, textOf(line, 'type'), own(line, 'data'));
  return true;
}

function readEntry(calls: SessionCalls, id: string, type: string | undefined, data: unknown): void {
  const call = textOf(data, 'toolCallId');
  switch (type) {
    case 'user.message':
      calls.steer(id, textOf(data, 'content'));
      break;
    case 'assistant.message':
      if (objects(own(data, 'toolRequests')).length === 0) calls.answered(textOf(data, 'content'));
      break;
    case 'hook.start':
      if (textOf(data, 'hookType') === 'agentStop' && own(own(data, 'input'), 'agentId') === undefined) calls.endTurn();
      break;
    case 'abort':
      calls.unfinished();
      calls.endTurn();
      break;
    case 'session.error':
      calls.failed(textOf(data, 'message'), textOf(data, 'errorType'));
      calls.endTurn();
      break;
    case 'tool.execution_start':
      calls.startCall(call, hookName(textOf(data, 'toolName')), own(data, 'arguments'));
      break;
    case 'permission.completed':
      readPermission(calls, call, textOf(own(data, 'result'), 'kind'));
      break;
    case 'tool.execution_complete':
      readResult(calls, call, data);
      break;
    case 'session.usage_record':
      readUsage(calls, id, own(data, 'usage'));
      break;
    default:
  }
}

function readPermission(calls: SessionCalls, call: string | undefined, kind = ''): void {
  if (kind.startsWith('approved')) calls.reportCall(call, 'PermissionReply', { allowed: true });
  else calls.endCall(call, 'denied');
}

function readResult(calls: SessionCalls, call: string | undefined, data: unknown): void {
  const result = textOf(own(data, 'result'), 'content');
  const error = own(data, 'success') === false ? (textOf(own(data, 'error'), 'message') ?? '') : commandError(result);
  calls.endCall(call, error === undefined ? 'completed' : 'failed', error ?? result);
}

function readUsage(calls: SessionCalls, id: string, usage: unknown): void {
  calls.usage(id, {
    model: textOf(usage, 'model'),
    input: countOf(usage, 'inputTokens'),
    output: countOf(usage, 'outputTokens'),
    cacheRead: countOf(usage, 'cacheReadTokens'),
    cacheWrite: countOf(usage, 'cacheWriteTokens'),
  });
}
