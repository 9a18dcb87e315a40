import type { JsonObject, JsonValue } from '@aepkit/envelope';

import {
  type DatabaseQueries,
  type LineReader,
  messageText,
  objects,
  own,
  ownCount,
  ownString,
  type SessionCalls,
} from '../../kit/index.js';
import { type Step, Turns } from './turns.js';

/** One row per top-level session. `LINES` reads subagents along with their parent. */
const SESSIONS = `
  SELECT session.id, max(message.time_updated) AS modifiedAt, sum(octet_length(message.data)) AS bytes
  FROM session_v2 AS session JOIN session_message AS message ON message.session_id = session.id
  WHERE session.parent_id IS NULL
  GROUP BY session.id`;

/**
 * One line per message in a session and its subagents. Messages that predate the session were
 * copied by a fork, and are skipped. For a `!` command, `hasWorked` is 1 if the model started a
 * step while it ran.
 */
const LINES = `
  WITH RECURSIVE
    root AS (SELECT id, directory, title, version, model, time_created FROM session_v2 WHERE id = ?),
    family(id) AS (SELECT id FROM root UNION SELECT child.id FROM session_v2 AS child JOIN family ON child.parent_id = family.id)
  SELECT json_object(
    'session', root.id, 'cwd', root.directory, 'title', root.title, 'version', root.version,
    'model', root.model ->> 'id', 'time', message.time_created, 'subagent', nullif(message.session_id, root.id),
    'hasWorked', CASE message.type WHEN 'shell' THEN EXISTS (
      SELECT 1 FROM session_message AS step WHERE step.session_id = message.session_id AND step.type = 'assistant'
      AND step.time_created BETWEEN message.time_created AND message.data ->> '$.time.completed'
    ) END,
    'message', json_set(message.data, '$.id', message.id, '$.type', message.type)
  ) AS line
  FROM root, session_message AS message
  WHERE message.session_id IN family AND message.time_created >= root.time_created
  ORDER BY message.time_created, message.seq`;

export const QUERIES_V2: DatabaseQueries = { sessions: SESSIONS, lines: LINES };

/** Sets the time of the next report to `item.time[name]`. */
type SetTime = (item: unknown, name: string) => SessionCalls;

export function createLineReaderV2(): LineReader {
  // Subagents never start turns, so they can all share one instance.
  let trackers: { readonly main: Turns; readonly subagents: Turns } | undefined;
  return (calls, line) => {
    const message = own(line, 'message');
    if (ownString(message, 'id') === undefined) return false;
    trackers ??= { main: new Turns(calls), subagents: new Turns(calls) };
    const subagent = ownString(line, 'subagent');
    const setTime: SetTime = (item, name) => calls.at(ownCount(own(item, 'time'), name), subagent);
    setTime(message, 'created');
    if (subagent === undefined && own(line, 'hasWorked') === 0) {
      trackers.main.endShell(ownString(message, 'shellID') ?? '', message, own(message, 'output'));
    }
    readMessage(subagent === undefined ? trackers.main : trackers.subagents, message, setTime);
    return true;
  };
}

function readMessage(turns: Turns, message: JsonValue | undefined, setTime: SetTime): void {
  const id = ownString(message, 'id') ?? '';
  const step = { id, model: ownString(own(message, 'model'), 'id'), end: message };
  switch (ownString(message, 'type')) {
    case 'user':
      turns.prompt(id, ownString(message, 'text'));
      break;
    case 'synthetic':
      turns.notice(id, message);
      break;
    case 'assistant':
      readStep(turns, step, setTime);
      break;
    case 'compaction':
      turns.startCompaction(id, ownString(message, 'reason'));
      if (ownString(message, 'status') !== 'running') turns.endCompaction(step);
      break;
    case 'idle':
      turns.idle(ownString(message, 'outcome'), own(message, 'error'));
      break;
    default:
    // Other messages, such as a model change, don't affect turns.
  }
}

function readStep(turns: Turns, step: Step, setTime: SetTime): void {
  const message = step.end;
  const content = objects(own(message, 'content'));
  turns.startStep(step.id ?? '');
  const isComplete = ownCount(own(message, 'time'), 'completed') > 0;
  for (const part of content) {
    const { type } = part;
    if (type === 'tool') readTool(turns, part, setTime);
    // The model may still be writing the last part.
    const isFinished = isComplete || part !== content.at(-1);
    if (isFinished && (type === 'text' || type === 'reasoning')) {
      turns.endText(type, ownString(part, 'text'));
    }
  }
  if (!isComplete) return;

  setTime(message, 'completed');
  const text = messageText(content.filter(({ type }) => type === 'text').slice(-1));
  turns.endStep({ ...step, text });
  // If the user rejects a call, OpenCode stops without an `idle` message.
  if (ownString(own(message, 'error'), 'type') === 'aborted') turns.idle('interrupted');
}

function readTool(turns: Turns, tool: JsonObject, setTime: SetTime): void {
  const id = ownString(tool, 'id');
  setTime(tool, 'created').startCall(id, ownString(tool, 'name'), own(tool.state, 'input'));
  setTime(tool, 'completed');
  const status = ownString(tool.state, 'status');
  if (status === 'completed' || status === 'error') turns.endTool(id, tool.state);
}
