// Reconstructs an agent's to-do list from the calls that changed it.
import {
  applyTodoChange,
  findTodoChange,
  type Todo,
  type TodoChange,
} from '@aepkit/model/activity';

import { changesTodos } from './entries.js';
import type { OpenSession } from './sessions.js';

/** Maximum number of changes to replay. Items from earlier changes are lost. */
const MAX_CHANGES = 1000;

export async function readTodos(session: OpenSession): Promise<readonly Todo[]> {
  // The cached changes are content, and the cache is shared between callers.
  if (session.textState !== 'shown') return [];

  const calls = [...session.rows.calls.values()]
    .filter((call) => call.subagent === null && changesTodos(call))
    .sort((a, b) => a.startedAt - b.startedAt);
  // Walk back to the last change that replaced the whole list.
  const changes: TodoChange[] = [];
  for (const { number } of calls.slice(-MAX_CHANGES).toReversed()) {
    const change = await readChange(session, number);
    if (change !== undefined) changes.unshift(change);
    if (change?.kind === 'replace') break;
  }
  return changes.reduce<readonly Todo[]>(applyTodoChange, []);
}

async function readChange(session: OpenSession, number: number): Promise<TodoChange | undefined> {
  const { todoChanges, rows } = session;
  // A rebuild can renumber calls, so the cache key includes the start time.
  const cacheKey = `${number} ${rows.calls.get(number)?.startedAt}`;
  if (todoChanges.has(cacheKey)) return todoChanges.get(cacheKey);

  const call = (await session.readRows('calls', [number])).get(number);
  const payload = call && (await session.readPayload(call));
  const change = payload && findTodoChange(payload.input, payload.result);
  todoChanges.set(cacheKey, change);
  return change;
}
