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
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';

import { AGENT } from './adapter.js';
import { findPrompt, readResponse, readResults } from './messages.js';

/**
 * The transcripts of Cline: a folder of JSON files for each session. They have its description, the
 * messages of the agent, and those of each subagent.
 */
export const transcript: TranscriptFormat = {
  folders: ['data/sessions'],
  // `{session}/{session}.messages.json` stands for the whole folder.
  files: /^([^/]+)\/\1\.messages\.json$/,
  documentsToLines,
  createReader: () => sessionReader(AGENT, parseHeader, readMessage),
};

/** Returns the description, and then all messages in the order of their times. */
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

/** Reports what a line means. Returns false if its form is unknown. */
function readMessage(calls: SessionCalls, message: JsonValue, header: SessionHeader): boolean {
  const id = ownString(message, 'id');
  const time = ownCount(message, 'ts');
  // The description has no `id`, and `parseHeader` has read it.
  if (id === undefined) return ownString(message, 'session_id') !== undefined;
  // Messages from before the session are copies from another one.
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
