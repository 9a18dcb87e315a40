import type { JsonValue } from '@aepkit/envelope';

import {
  own,
  ownCount,
  ownString,
  type SessionHeader,
  sessionReader,
  type TranscriptFormat,
  type TranscriptReader,
} from '../kit/index.js';
import { AGENT } from './adapter.js';
import { reportTitle } from './results.js';
import { createLineReaderV1, QUERIES_V1 } from './v1/transcript.js';
import { createLineReaderV2, QUERIES_V2 } from './v2/transcript.js';

/**
 * OpenCode keeps all its sessions in one SQLite database. We don't read the JSON files of earlier
 * versions.
 */
export const transcript: TranscriptFormat = createTranscript(AGENT, 'opencode');

/**
 * Creates the transcript format for OpenCode or a fork of it.
 *
 * @param agent the name on its Events
 * @param program the executable's name, which is also used for the database
 */
export function createTranscript(agent: string, program: string): TranscriptFormat {
  return {
    // `@aepkit/agents` replaces `~/.local/share` with `XDG_DATA_HOME`, if that is set.
    folders: [`~/.local/share/${program}`],
    files: new RegExp(String.raw`^${program}[\w-]*\.db$`),
    // Version 2 copies version 1's sessions into its own tables, preserving ids and times.
    database: [QUERIES_V1, QUERIES_V2],
    createReader: () => createReader(agent),
  };
}

function createReader(agent: string): TranscriptReader {
  const readV1 = createLineReaderV1();
  const readV2 = createLineReaderV2();
  return sessionReader(agent, parseHeader, (calls, line, header) => {
    reportTitle(calls.at(0), ownString(line, 'title'));
    const read = own(line, 'message') === undefined ? readV1 : readV2;
    return read(calls, line, header);
  });
}

function parseHeader(line: JsonValue): SessionHeader {
  return {
    session: ownString(line, 'session'),
    time: ownCount(line, 'time'),
    cwd: ownString(line, 'cwd'),
    model: ownString(line, 'model'),
    version: ownString(line, 'version'),
  };
}
