import {
  objects,
  own,
  ownCount,
  ownString,
  type SessionCalls,
  type SessionHeader,
  sessionReader,
  type TranscriptFormat,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';

import { AGENT } from './adapter.js';
import { endResponse, endTool, textIn } from './messages.js';

/**
 * A row for each session without a parent. The others are subagents: `LINES` reads them with their
 * parent.
 */
const SESSIONS = `
  SELECT session.id, max(message.time_updated) AS modifiedAt, sum(octet_length(message.data)) AS bytes
  FROM session JOIN message ON message.session_id = session.id
  WHERE session.parent_id IS NULL
  GROUP BY session.id`;

/**
 * A line for each message of a session and its subagents. A forked session starts with copied
 * messages. They are older than the session, and are left out.
 */
const LINES = `
  WITH RECURSIVE
    root AS (SELECT id, directory, version, time_created FROM session WHERE id = ?),
    family(id) AS (SELECT id FROM root UNION SELECT session.id FROM session JOIN family ON session.parent_id = family.id)
  SELECT json_object(
    'session', root.id, 'cwd', root.directory, 'version', root.version, 'subagent', nullif(message.session_id, root.id),
    'info', json_set(message.data, '$.id', message.id),
    'parts', (SELECT json_group_array(json(data) ORDER BY id) FROM part WHERE message_id = message.id)
  ) AS line
  FROM root, message
  WHERE message.session_id IN family AND message.time_created >= root.time_created
  ORDER BY message.time_created, message.id`;

/** The past sessions of OpenCode, which are in one SQLite database. */
export const transcript: TranscriptFormat = {
  // `@aepkit/agents` replaces `~/.local/share` with `XDG_DATA_HOME`, if that is set.
  folders: ['~/.local/share/opencode'],
  files: /^opencode[\w-]*\.db$/,
  database: { sessions: SESSIONS, lines: LINES },
  createReader: () => sessionReader(AGENT, parseHeader, readMessage),
};

function parseHeader(line: JsonValue): SessionHeader {
  const info = own(line, 'info');
  return {
    session: ownString(line, 'session'),
    time: ownCount(own(info, 'time'), 'created'),
    cwd: ownString(line, 'cwd'),
    model: ownString(own(info, 'model'), 'modelID'),
    version: ownString(line, 'version'),
  };
}

/** Reports what a line means. Returns false if its form is unknown. */
function readMessage(calls: SessionCalls, line: JsonValue): boolean {
  const info = own(line, 'info');
  const id = ownString(info, 'id');
  if (id === undefined) return false;
  const parts = objects(own(line, 'parts'));
  const text = textIn(parts);
  // Sets the time of the next report to `item.time[name]`.
  const at = (item: unknown, name: string): SessionCalls =>
    calls.at(ownCount(own(item, 'time'), name), ownString(line, 'subagent'));
  if (ownString(info, 'role') === 'user') {
    if (text !== undefined) at(info, 'created').startTurn(id, text);
    return true;
  }
  for (const part of parts.filter(({ type }) => type === 'tool')) {
    at(part.state, 'start').startCall(
      ownString(part, 'callID'),
      ownString(part, 'tool'),
      own(part.state, 'input'),
    );
    endTool(at(part.state, 'end'), part);
  }
  if (ownCount(own(info, 'time'), 'completed') > 0) endResponse(at(info, 'completed'), info, text);
  return true;
}
