import type { JsonObject, JsonValue } from '@aepkit/envelope';

import {
  type DatabaseQueries,
  type LineReader,
  objects,
  own,
  ownCount,
  ownString,
  type SessionCalls,
} from '../../kit/index.js';
import { COMPACT_PROMPT } from '../results.js';
import {
  endResponse,
  endShell,
  endTool,
  isCompactCommand,
  isFinishedText,
  isShellNotice,
  readTaskNotice,
  readText,
  readVisibleText,
  startShell,
  type TurnState,
} from './messages.js';

/** One row per top-level session. `LINES` reads subagents along with their parent. */
const SESSIONS = `
  SELECT session.id, max(message.time_updated) AS modifiedAt, sum(octet_length(message.data)) AS bytes
  FROM session JOIN message ON message.session_id = session.id
  WHERE session.parent_id IS NULL
  GROUP BY session.id`;

/**
 * One line per message in a session and its subagents. Messages that predate the session were
 * copied by a fork, and are skipped.
 */
const LINES = `
  WITH RECURSIVE
    root AS (SELECT id, directory, title, version, time_created FROM session WHERE id = ?),
    family(id) AS (SELECT id FROM root UNION SELECT session.id FROM session JOIN family ON session.parent_id = family.id)
  SELECT json_object(
    'session', root.id, 'cwd', root.directory, 'title', root.title, 'version', root.version,
    'model', message.data ->> '$.model.modelID', 'time', message.time_created, 'subagent', nullif(message.session_id, root.id),
    'info', json_set(message.data, '$.id', message.id),
    'parts', (SELECT json_group_array(json_set(data, '$.id', id) ORDER BY id) FROM part WHERE message_id = message.id)
  ) AS line
  FROM root, message
  WHERE message.session_id IN family AND message.time_created >= root.time_created
  ORDER BY message.time_created, message.id`;

export const QUERIES_V1: DatabaseQueries = { sessions: SESSIONS, lines: LINES };

export function createLineReaderV1(): LineReader {
  const turn: TurnState = {};
  return (calls, line) => readMessage(calls, line, turn);
}

function readMessage(calls: SessionCalls, line: JsonValue, turn: TurnState): boolean {
  const info = own(line, 'info');
  const id = ownString(info, 'id');
  if (id === undefined) return false;
  const parts = objects(own(line, 'parts'));
  const text = readVisibleText(parts);
  // Sets the time of the next report to `item.time[name]`.
  const setTime = (item: unknown, name: string): SessionCalls =>
    calls.at(ownCount(own(item, 'time'), name), ownString(line, 'subagent'));
  if (ownString(info, 'role') === 'user') {
    if (parts.some(isCompactCommand)) turn.compactCommand = id;
    if (parts.some(isShellNotice)) turn.shellCommand = id;
    readTaskNotice(setTime(info, 'created'), id, parts);
    const prompt = turn.compactCommand === id ? COMPACT_PROMPT : text;
    if (prompt !== undefined) setTime(info, 'created').startTurn(id, prompt);
    return true;
  }
  if (turn.shellCommand !== undefined && ownString(info, 'parentID') === turn.shellCommand) {
    startShell(setTime(info, 'created'), turn.shellCommand, parts[0]);
    endShell(setTime(info, 'completed'), parts[0]);
  } else {
    readResponse(info, parts, setTime, turn);
  }
  return true;
}

function readResponse(
  info: unknown,
  parts: readonly JsonObject[],
  setTime: (item: unknown, name: string) => SessionCalls,
  turn: TurnState,
): void {
  for (const part of parts) {
    if (isFinishedText(part) && own(info, 'summary') !== true) {
      readText(setTime(part, 'start'), part);
    }
    if (part.type !== 'tool') continue;
    setTime(part.state, 'start').startCall(
      ownString(part, 'callID'),
      ownString(part, 'tool'),
      own(part.state, 'input'),
    );
    endTool(setTime(part.state, 'end'), part);
  }
  turn.text = readVisibleText(parts.filter(({ type }) => type === 'text').slice(-1));
  if (ownCount(own(info, 'time'), 'completed') > 0) {
    endResponse(setTime(info, 'completed'), info, turn);
  }
}
