// Rebuilds the to-do list of an agent from the calls that have changed it.
import { applyTodoChange, findTodoChange, type Todo, type TodoChange } from '@aepkit/activity';

import type { CallsEntry } from './entries.js';
import type { OpenSession } from './sessions.js';

/** Maximum number of changes that count for a list. Steps from earlier ones are missing. */
const MAX_CHANGES = 1000;

/** The to-do list before and after an entry. */
export interface TodoLists {
  readonly before: readonly Todo[];
  readonly after: readonly Todo[];
}

/** Returns the lists around an entry of the kind `todos`. Default: around the last one. */
export async function readTodos(session: OpenSession, entry?: CallsEntry): Promise<TodoLists> {
  // The changes in memory are content.
  if (session.textState !== 'shown') return { before: [], after: [] };

  const all = session.entries.filter((each): each is CallsEntry => each.kind === 'todos');
  const upTo = entry === undefined ? all : all.slice(0, all.indexOf(entry) + 1);
  const numbers = upTo.flatMap(({ calls }) => calls.map(({ number }) => number));
  const ownCount = upTo.at(-1)?.calls.length ?? 0;

  // Go back to the last whole list before the entry.
  const changes: (TodoChange | undefined)[] = [];
  for (const number of numbers.slice(-MAX_CHANGES).toReversed()) {
    const change = await readChange(session, number);
    changes.unshift(change);
    if (change?.kind === 'replace' && changes.length > ownCount) break;
  }

  const apply = (todos: readonly Todo[], change: TodoChange | undefined): readonly Todo[] =>
    change === undefined ? todos : applyTodoChange(todos, change);
  const before = changes.slice(0, -ownCount).reduce(apply, []);
  return { before, after: changes.slice(-ownCount).reduce(apply, before) };
}

async function readChange(session: OpenSession, number: number): Promise<TodoChange | undefined> {
  const { todoChanges, rows } = session;
  // A call can get another number, so its time is part of its name.
  const name = `${number} ${rows.calls.get(number)?.startedAt}`;
  if (todoChanges.has(name)) return todoChanges.get(name);

  const call = (await session.readRows('calls', [number])).get(number);
  const payload = call && (await session.readPayload(call));
  const change = payload && findTodoChange(payload.input, payload.result);
  todoChanges.set(name, change);
  return change;
}
