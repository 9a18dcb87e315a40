import type { JsonValue } from '@aepkit/envelope';

import {
  own,
  ownCount,
  ownString,
  ownTime,
  type SessionCalls,
  type SessionHeader,
  sessionReader,
  type TranscriptFormat,
} from '../kit/index.js';
import { AGENT } from './adapter.js';
import { reportMessage, reportUsage } from './messages.js';

const SESSION_ID_IN_PATH = /_([\da-f-]{36})\.jsonl$/;

/** pi writes one file per session, in a folder per project. */
export const transcript: TranscriptFormat = {
  // A custom session folder has no per-project subfolders.
  folders: ['sessions', '$PI_CODING_AGENT_SESSION_DIR'],
  files: /^(?:[^/]+\/)?[^/]+\.jsonl$/,
  createReader: (path = '') =>
    sessionReader(AGENT, parseHeader, readLine, SESSION_ID_IN_PATH.exec(path)?.[1]),
};

function parseHeader(line: JsonValue): SessionHeader {
  return {
    session: ownString(line, 'type') === 'session' ? ownString(line, 'id') : undefined,
    time: ownTime(line),
    cwd: ownString(line, 'cwd'),
  };
}

function readLine(calls: SessionCalls, line: JsonValue, header: SessionHeader): boolean {
  const type = ownString(line, 'type');
  const time = ownTime(line);
  if (type === undefined || Number.isNaN(time)) return false;
  // Lines that predate the header were copied by a fork.
  if (time < header.time) {
    if (ownString(own(line, 'message'), 'role') === 'assistant') calls.copies += 1;
    return true;
  }
  if (type === 'session_info') calls.at(time).named(ownString(line, 'name') ?? '');
  if (own(own(line, 'message'), 'role') === 'user') calls.at(time).branch(own(line, 'parentId'));
  if (type === 'message') reportEntry(calls.at(time), own(line, 'message'));
  else reportUsage(calls.at(time), line);
  // The time serves as an id, so that two compactions after the same prompt both count.
  if (type === 'compaction') calls.at(time).report('PostCompact', {}, String(time));
  return true;
}

function reportEntry(calls: SessionCalls, message: unknown): void {
  // A retry's stored step ids use its first response, so split here. `withRules` rejoins the turns.
  if (calls.hasFailed && ownString(message, 'role') === 'assistant') calls.endTurn();
  if (ownString(message, 'role') === 'bashExecution') reportShell(calls, message);
  else reportMessage(calls, message);
}

/** Reports a `!` command, as a turn of its own unless the agent is working. */
function reportShell(calls: SessionCalls, message: unknown): void {
  const id = `shell-${ownCount(message, 'timestamp')}`;
  const [command = '', output = ''] = ['command', 'output'].map((name) => ownString(message, name));
  const code = own(message, 'exitCode');
  const isTurn = !calls.isWorking || calls.hasFailed;
  if (isTurn) calls.startTurn(id, `! ${command}`);
  calls.startCall(id, 'bash', { command });
  const hasFailed = typeof code === 'number' && code !== 0;
  const text = hasFailed ? `Exit code ${code}\n${output}` : output;
  calls.endCall(id, code === 0 ? 'completed' : 'failed', text);
  if (!isTurn) return;
  if (own(message, 'cancelled') !== true) calls.answered();
  calls.endTurn();
}
