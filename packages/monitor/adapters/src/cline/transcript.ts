import type { JsonValue } from '@aepkit/envelope';

import {
  messageText,
  objects,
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
import { findPrompt, readResponse, readResults } from './messages.js';

/**
 * Cline writes a folder of JSON files per session: its description, the main agent's messages, and
 * each subagent's.
 */
export const transcript: TranscriptFormat = {
  folders: ['data/sessions'],
  // `{session}/{session}.messages.json` stands for the whole folder.
  files: /^([^/]+)\/\1\.messages\.json$/,
  documentsToLines,
  createReader: () => sessionReader(AGENT, parseHeader, readMessage),
};

/** Returns the description, followed by all messages in chronological order. */
function documentsToLines(documents: readonly unknown[]): readonly unknown[] {
  const messages = documents.flatMap((document) => {
    const subagent = ownString(own(document, 'origin'), 'subagent');
    return objects(own(document, 'messages')).map((message) => ({ ...message, subagent }));
  });
  const description = documents.find((document) => ownString(document, 'started_at') !== undefined);
  return messages.length === 0
    ? []
    : [description ?? {}, ...messages.sort((a, b) => ownCount(a, 'ts') - ownCount(b, 'ts'))];
}

function parseHeader(line: JsonValue): SessionHeader {
  return {
    session: ownString(line, 'session_id'),
    time: ownTime(line, 'started_at'),
    cwd: ownString(line, 'cwd'),
    model: ownString(line, 'model'),
    version: ownString(own(own(line, 'metadata'), 'sessionHistoryOrigin'), 'version'),
  };
}

function readMessage(calls: SessionCalls, message: JsonValue, header: SessionHeader): boolean {
  const id = ownString(message, 'id');
  const time = ownCount(message, 'ts');
  // The description has no `id`, and `parseHeader` has read it.
  if (id === undefined) return ownString(message, 'session_id') !== undefined;
  // Messages that predate the session were copied from another one.
  if (time < header.time) {
    if (ownString(message, 'role') === 'assistant') calls.copies += 1;
    return true;
  }
  calls.at(time, ownString(message, 'subagent'));
  readResults(calls, message);
  const prompt = findPrompt(message);
  const isError = ownString(own(message, 'metadata'), 'displayRole') === 'error';
  if (prompt !== undefined) calls.startTurn(id, prompt);
  else if (isError) calls.failed(messageText(own(message, 'content')));
  else if (ownString(message, 'role') === 'assistant') readResponse(calls, message);
  return true;
}
