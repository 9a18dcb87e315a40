import {
  own,
  ownString,
  ownTime,
  type SessionCalls,
  type SessionHeader,
  sessionReader,
  type TranscriptFormat,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { ignoreErrors, parseBoundedJson } from '@aepkit/utils';

import { readResponse } from '../copilot-cli/transcript.js';
import { AGENT, USER_FOLDERS } from './adapter.js';

/** Copilot in VS Code writes one file per session, in the workspace's storage folder. */
export const transcript: TranscriptFormat = {
  folders: USER_FOLDERS.map((folder) => `~/${folder}/workspaceStorage`),
  files: /^[^/]+\/github\.copilot-chat\/transcripts\/[^/]+\.jsonl$/i,
  cwdFile: '../../workspace.json',
  missedHooks: ['PostToolUseFailure'],
  createReader: (_path, workspace = '') =>
    sessionReader(AGENT, (line) => parseHeader(line, workspace), readLine),
};

function parseHeader(line: JsonValue, workspace: string): SessionHeader {
  const data = own(line, 'data');
  return {
    session: ownString(data, 'sessionId'),
    time: ownTime(data, 'startTime'),
    cwd: ownString(own(data, 'context'), 'cwd') ?? ignoreErrors(() => parseFolder(workspace)),
    version: ownString(data, 'vscodeVersion'),
  };
}

/** Extracts the path from `{ "folder": "file:///c%3A/shop" }`, and throws on anything else. */
function parseFolder(workspace: string): string {
  const url = ownString(parseBoundedJson(workspace), 'folder') ?? '';
  return decodeURIComponent(new URL(url).pathname).replace(/^\/(?=[a-z]:)/i, '');
}

function readLine(calls: SessionCalls, line: JsonValue): boolean {
  const id = ownString(line, 'id');
  const time = ownTime(line);
  if (id === undefined || Number.isNaN(time)) return false;
  const data = own(line, 'data');
  const call = ownString(data, 'toolCallId');
  calls.at(time);

  const type = ownString(line, 'type');
  if (type === 'user.message') calls.startTurn(id, ownString(data, 'content') ?? '');
  if (type === 'assistant.message') readResponse(calls, data, id);
  if (type === 'tool.execution_start') {
    calls.startCall(call, ownString(data, 'toolName'), own(data, 'arguments'));
  }
  if (type === 'tool.execution_complete') {
    const outcome = own(data, 'success') === false ? 'failed' : 'completed';
    calls.endCall(call, outcome, ownString(own(data, 'result'), 'content'));
  }
  return true;
}
