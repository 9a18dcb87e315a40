import { objects, ownString, type SessionCalls } from '@aepkit/adapter-kit';
import { BoundedMap } from '@aepkit/utils';

import { MAX_ITEMS } from '../sessions.js';

/**
 * Diffs to-do lists. OpenCode sends the whole list each time, without ids, so we match items by
 * their text and assign our own.
 */
export class Todos {
  /** Each session's latest list. */
  readonly #lists = new BoundedMap<ReadonlyMap<string, Step>>(MAX_ITEMS);
  readonly #now: () => number;
  #lastId = 0;

  /** @param now returns milliseconds since 1970 */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Reports the items that were added or completed. */
  update(calls: SessionCalls, session: string, todos: unknown): void {
    const before = this.#lists.get(session);
    const after = new Map<string, Step>();
    for (const todo of objects(todos, MAX_ITEMS)) {
      const title = ownString(todo, 'content');
      if (title === undefined || after.has(title)) continue;
      const known = before?.get(title);
      const step = { id: known?.id ?? this.#createId(), isDone: todo.status === 'completed' };
      after.set(title, step);

      const members = { task_id: step.id, title };
      if (known === undefined) calls.report('TaskPlanned', members, step.id);
      if (step.isDone && known?.isDone !== true) calls.report('TaskCompleted', members, step.id);
    }
    this.#lists.set(session, after);
  }

  /** Ids are based on the time, so that another process won't reuse them in the same session. */
  #createId(): string {
    this.#lastId = Math.max(this.#lastId + 1, this.#now());
    return this.#lastId.toString(36);
  }
}

interface Step {
  readonly id: string;
  readonly isDone: boolean;
}
