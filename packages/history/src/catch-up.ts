import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { ActivityWriter } from './activity-writer.js';
import type { ReadState } from './schema.js';
import { TextIndex } from './text-index.js';

/** A step ends after this time, since commits wait for it. */
const STEP_MS = 5;

/**
 * Derives activities and the index of words from the log, after its commits. How far it came is stored in the same transaction, so after a
 * crash it continues from there.
 */
export class CatchUp {
  readonly #activities: ActivityWriter;
  readonly #texts: TextIndex;
  readonly #load: StatementSync;
  readonly #save: StatementSync;
  #state: ReadState;
  #done = false;

  constructor(db: DatabaseSync) {
    this.#activities = new ActivityWriter(db);
    this.#texts = new TextIndex(db);
    this.#load = db.prepare('SELECT activities, texts, revision FROM state');
    this.#save = db.prepare('UPDATE state SET activities = ?, texts = ?, revision = ?');
    this.#state = this.#stored();
  }

  /** See {@link ReadState.revision}. */
  get revision(): number {
    return this.#state.revision;
  }

  /** Returns whether everything up to an offset was read. */
  isDone(last: number): boolean {
    return this.#done && this.#state.activities === last && this.#state.texts === last;
  }

  /** Reads on for some milliseconds, and returns the number of Events. Call it in a transaction. Activities come first: people watch them. */
  step(last: number): number {
    const state = this.#state;
    const before = state.activities + state.texts;
    const until = performance.now() + STEP_MS;
    this.#done = false;
    do {
      if (state.activities < last) this.#activities.read(state, last);
      else if (!this.#activities.readAgain(state)) {
        if (state.texts < last) this.#texts.read(state, last);
        this.#done = state.texts === last;
      }
    } while (!this.#done && performance.now() < until);
    this.#activities.save(state);
    this.#save.run(state.activities, state.texts, state.revision);
    return state.activities + state.texts - before;
  }

  /** Continues from what is stored, after a transaction that was rolled back or a deletion. */
  reload(): void {
    this.#activities.clear();
    this.#state = this.#stored();
  }

  #stored(): ReadState {
    const { activities, texts, revision } = this.#load.get() ?? {};
    return { activities: Number(activities), texts: Number(texts), revision: Number(revision) };
  }
}
