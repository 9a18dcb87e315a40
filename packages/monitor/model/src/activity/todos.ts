// Parses to-do lists. Most agents resend the whole list on every change, but Claude Code can also
// add and update individual steps.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf } from '@aepkit/utils';

import { memberAt, stringAt } from './activity.js';
import { findResultText, findString } from './payloads.js';

const MAX_TODOS = 200;
/** Older versions of Copilot CLI use Markdown. Newer ones use SQL, which we don't parse. */
const CHECKBOX = /^[ \t]*[-*] \[(?<mark>[ xX])\] (?<text>.+)$/gm;
const STATUSES = new Map<string | null, Todo['status']>([
  ['pending', 'pending'],
  ['in_progress', 'in-progress'],
  ['in-progress', 'in-progress'],
  ['completed', 'completed'],
  ['done', 'completed'],
  ['cancelled', 'cancelled'],
]);

/** A step in an agent's to-do list. */
export interface Todo {
  /** The agent's id for the step, or null if it only ever replaces whole lists. */
  readonly id: string | null;
  readonly text: string;
  readonly status: 'pending' | 'in-progress' | 'completed' | 'cancelled';
}

/** What one call does to a to-do list. */
export type TodoChange =
  | { readonly kind: 'replace'; readonly todos: readonly Todo[] }
  | { readonly kind: 'add'; readonly todo: Todo }
  | { readonly kind: 'remove'; readonly id: string }
  | { readonly kind: 'update'; readonly id: string; readonly todo: Partial<Todo> };

/** Returns what a to-do call does, or undefined if its input isn't recognized. */
export function findTodoChange(
  input: JsonValue | undefined,
  result: JsonValue | undefined,
): TodoChange | undefined {
  const list = memberAt(input, 'todos') ?? memberAt(input, 'todoList') ?? memberAt(input, 'plan');
  if (list !== undefined) return { kind: 'replace', todos: parseList(list).slice(0, MAX_TODOS) };

  const id = stringAt(input, 'taskId');
  const text = stringAt(input, 'subject');
  if (id !== null) {
    if (memberAt(input, 'status') === 'deleted') return { kind: 'remove', id };
    const status = STATUSES.get(stringAt(input, 'status'));
    return {
      kind: 'update',
      id,
      todo: { ...(text !== null && { text }), ...(status && { status }) },
    };
  }
  if (text === null) return undefined;
  const newId =
    stringAt(result, 'task', 'id') ?? /#(\d+)/.exec(findResultText(result))?.[1] ?? null;
  return { kind: 'add', todo: { id: newId, text, status: 'pending' } };
}

/** Describes a change to one step's status, or returns null for any other input. */
export function describeStatusChange(input: JsonValue | undefined): string | null {
  const id = stringAt(input, 'taskId');
  const status = stringAt(input, 'status')?.replace('_', ' ');
  return id === null || status === undefined ? null : stringAt(`step ${id}: ${status}`);
}

/** Returns the updated list. Adding a step to a fully completed list starts a new one. */
export function applyTodoChange(todos: readonly Todo[], change: TodoChange): readonly Todo[] {
  switch (change.kind) {
    case 'replace':
      return change.todos;
    case 'add':
      return todos.every(({ status }) => status === 'completed')
        ? [change.todo]
        : [...todos, change.todo].slice(-MAX_TODOS);
    case 'remove':
      return todos.filter(({ id }) => id !== change.id);
    case 'update':
      return todos.map((todo) => (todo.id === change.id ? { ...todo, ...change.todo } : todo));
  }
}

function parseList(list: JsonValue): Todo[] {
  if (typeof list === 'string') {
    return Array.from(list.matchAll(CHECKBOX), ({ groups }) => ({
      id: null,
      text: stringAt(groups?.text) ?? '',
      status: groups?.mark === ' ' ? 'pending' : 'completed',
    }));
  }
  return elementsOf(list).map((step) => ({
    id: null,
    text: stringAt(findString(step, 'content', 'step', 'title', 'description')) ?? '',
    status: STATUSES.get(stringAt(step, 'status')) ?? 'pending',
  }));
}
