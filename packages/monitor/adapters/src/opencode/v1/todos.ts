import { objects, ownString, type SessionCalls } from '@aepkit/adapter-kit';
import { BoundedMap } from '@aepkit/utils';

import { MAX_ITEMS } from '../sessions.js';

/**
 * Finds what has changed in to-do lists. OpenCode sends the whole list each time, and its steps
 * have no ids. So a step is known by its text, and gets a number.
 */
export class Todos {
  /** The latest list of each session. */
  readonly #lists = new BoundedMap<ReadonlyMap<string, Step>>(MAX_ITEMS);
  readonly #now: () => number;
  #lastId = 0;

  /** @param now returns milliseconds since 1970 */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Reports the steps that are new in the list of a session, and those that it has completed. */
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

  /** The numbers start at the time, so that another process does not repeat them in a session. */
  #createId(): string {
    this.#lastId = Math.max(this.#lastId + 1, this.#now());
    return this.#lastId.toString(36);
  }
}

interface Step {
  readonly id: string;
  readonly isDone: boolean;
}
