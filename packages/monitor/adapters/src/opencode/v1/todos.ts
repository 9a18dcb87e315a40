import { BoundedMap } from '@aepkit/utils';

import { objects, ownString, type SessionCalls } from '../../kit/index.js';
import { MAX_ITEMS } from '../sessions.js';

/**
 * Diffs to-do lists. OpenCode sends the whole list each time, without ids, so we match items by
 * their text and assign our own.
 */
export class Todos {
  /** Each session's latest list. */
  readonly #lists = new BoundedMap<ReadonlyMap<string, TodoItem>>(MAX_ITEMS);
  readonly #now: () => number;
  #lastId = 0;

  /** @param now returns milliseconds since 1970 */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Reports the items that were added or completed. */
  update(calls: SessionCalls, session: string, todos: unknown): void {
    const previousItems = this.#lists.get(session);
    const items = new Map<string, TodoItem>();
    for (const todo of objects(todos, MAX_ITEMS)) {
      const title = ownString(todo, 'content');
      if (title === undefined || items.has(title)) continue;
      const previousItem = previousItems?.get(title);
      const item = {
        id: previousItem?.id ?? this.#createId(),
        isDone: todo.status === 'completed',
      };
      items.set(title, item);

      const members = { task_id: item.id, title };
      if (previousItem === undefined) calls.report('TaskPlanned', members, item.id);
      if (item.isDone && previousItem?.isDone !== true) {
        calls.report('TaskCompleted', members, item.id);
      }
    }
    this.#lists.set(session, items);
  }

  /** Ids are based on the time, so that another process won't reuse them in the same session. */
  #createId(): string {
    this.#lastId = Math.max(this.#lastId + 1, this.#now());
    return this.#lastId.toString(36);
  }
}

interface TodoItem {
  readonly id: string;
  readonly isDone: boolean;
}
