// Cursor's transcripts have prompts, messages and calls, but no ids, results or tokens. Only some
// prompts have a timestamp.
import {
  messageText,
  objects,
  own,
  ownString,
  type SessionCalls,
  sessionReader,
  type TranscriptFormat,
  type TranscriptReader,
  type TranscriptStep,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { tryParseJson } from '@aepkit/utils';

import { AGENT } from './adapter.js';

/** Cursor writes one file per session, and one per subagent. */
export const transcript: TranscriptFormat = {
  folders: ['projects'],
  files: /^[^/]+\/agent-transcripts\/([^/]+)\/(?:\1|subagents\/[^/]+)\.jsonl$/,
  // Older versions had no per-session folder, and the earliest wrote plain text.
  unsupportedFiles: /^[^/]+\/agent-transcripts\/.+\.(?:jsonl|txt)$/,
  cwdFile: '../../.workspace-trusted',
  lacksIds: true,
  createReader,
};

const SESSION_ID_IN_PATH = /(?:([^\\/]+)[\\/]subagents[\\/])?([^\\/]+)\.jsonl$/;

function createReader(path = '', trustFile = '', modifiedAt = 0): TranscriptReader {
  const [, parent, name] = SESSION_ID_IN_PATH.exec(path) ?? [];
  const session = parent ?? name;
  const subagent = parent === undefined ? undefined : name;
  const trust = tryParseJson(trustFile);
  const cwd = ownString(trust, 'workspacePath');
  let messageCount = 0;
  let time = 0;

  const reader = sessionReader(
    AGENT,
    (line) => ({
      session: ownString(line, 'role') === undefined ? undefined : session,
      time: parsePromptTime(line) ?? modifiedAt,
      cwd,
    }),
    (calls, line, header) => {
      // A message's position is its id. Other lines don't count, since resuming removes them.
      if (ownString(line, 'role') !== undefined) messageCount += 1;
      // Keep times strictly increasing, to preserve the order of lines.
      time = Math.max(time + 1, parsePromptTime(line) ?? header.time);
      const id = `${subagent ?? 'line'}-${messageCount}`;
      if (subagent !== undefined) {
        calls.at(time).message({ id, kind: 'report', text: findAnswer(line), subagent });
      }
      return readLine(calls.at(time, subagent), line, id);
    },
  );
  // A subagent's file must not start the session.
  const shouldReport = ({ payload }: TranscriptStep): boolean =>
    subagent === undefined || payload.hook_event_name !== 'SessionStart';
  return {
    version: undefined,
    read: (line) => reader.read(line)?.filter(shouldReport).map(withUnknownStatus),
    end: () => reader.end(),
  };
}

function readLine(calls: SessionCalls, line: JsonValue, id: string): boolean {
  const role = ownString(line, 'role');
  const content = own(own(line, 'message'), 'content');
  if (role === 'user') calls.startTurn(id, extractPrompt(messageText(content)));
  else if (role === 'assistant') readResponse(calls, content, id);
  else if (ownString(line, 'type') === 'turn_ended') endTurn(calls, line);
  else return false;
  return true;
}

const LEADING_TIMESTAMP = /^<timestamp>[^<]*<\/timestamp>/;

/** Cursor wraps what the user typed in context. */
function extractPrompt(text = ''): string {
  const [, query = text] = text.split('<user_query>', 2);
  return query.split('</user_query>', 1).join('').replace(LEADING_TIMESTAMP, '').trim();
}

/** `[REDACTED]` marks reasoning that Cursor has omitted. */
function readText(content: unknown): string | undefined {
  return messageText(content)?.replaceAll('[REDACTED]', '').trim();
}

/** Returns the text of a response without calls. */
function findAnswer(line: JsonValue): string | undefined {
  const content = own(own(line, 'message'), 'content');
  const hasCalls = objects(content).some(({ type }) => type === 'tool_use');
  return ownString(line, 'role') === 'assistant' && !hasCalls ? readText(content) : undefined;
}

function readResponse(calls: SessionCalls, content: unknown, id: string): void {
  const text = readText(content);
  const tools = objects(content).filter(({ type }) => type === 'tool_use');
  calls.said(id, text);
  if (tools.length === 0 && text !== '') calls.answered(text);
  for (const [index, tool] of tools.entries()) {
    calls.startCall(`${id}.${index}`, ownString(tool, 'name'), tool.input);
    calls.endCall(`${id}.${index}`, 'completed');
  }
}

function endTurn(calls: SessionCalls, line: JsonValue): void {
  const status = ownString(line, 'status');
  const error = ownString(line, 'error');
  if (status === 'aborted' || error?.startsWith('User aborted') === true) calls.unfinished();
  else if (status === 'error') calls.failed(error);
  else if (!calls.hasAnswered) calls.answered();
  calls.endTurn();
}

/** A call without a status would count as a success (AEP-0002 §8). */
function withUnknownStatus(step: TranscriptStep): TranscriptStep {
  const [event] = step.events ?? [];
  if (event?.type !== 'tool.completed') return step;
  return { ...step, events: [{ ...event, data: { status: 'unknown' } }] };
}

/** Such as `<timestamp>Tuesday, Jul 21, 2026, 1:11 PM (UTC+5:30)</timestamp>`. */
const TIMESTAMP =
  /<timestamp>\w+, (?<local>[^<(]{1,40}) \(UTC(?:(?<sign>[+-])(?<hours>\d\d?)(?::(?<minutes>\d\d))?)?\)/;

/** Returns the time of a prompt, in milliseconds since 1970. */
function parsePromptTime(line: JsonValue): number | undefined {
  if (ownString(line, 'role') !== 'user') return undefined;
  const text = messageText(own(own(line, 'message'), 'content')) ?? '';
  const { local, sign = '+', hours = '0', minutes = '00' } = TIMESTAMP.exec(text)?.groups ?? {};
  if (local === undefined) return undefined;
  const time = Date.parse(`${local} GMT${sign}${hours.padStart(2, '0')}${minutes}`);
  return time > 0 ? time : undefined;
}
