import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { textOfEvent } from '@aepkit/activity';
import type { AepEvent } from '@aepkit/envelope';
import type { ReadState } from './schema.js';

const STEP_EVENTS = 100;
/** Adding this much takes about 3 ms. */
const STEP_CHARS = 32 * 1024;

/** With it, each character of a text begins a group of three. That is how words of one or two characters are found. */
const PADDING = '  ';

/** Adds stored Events to the index of words. Call it in a transaction. */
export class TextIndex {
  readonly #next: StatementSync;
  readonly #add: StatementSync;

  constructor(db: DatabaseSync) {
    this.#next = db.prepare(`SELECT offset, recency, json FROM events WHERE offset > ? ORDER BY offset LIMIT ${STEP_EVENTS}`);
    this.#add = db.prepare('INSERT INTO texts (rowid, text) VALUES (CAST(? AS INTEGER), ?)');
  }

  /** Reads the next Events of the log, up to an offset. */
  read(state: ReadState, last: number): void {
    const found: { readonly recency: number; readonly text: string }[] = [];
    let chars = 0;
    let reached = last;
    let events = 0;
    for (const { offset, recency, json } of this.#next.iterate(state.texts)) {
      const text = textOfEvent(JSON.parse(String(json)) as AepEvent)?.text;
      if (text !== undefined) found.push({ recency: Number(recency), text: text + PADDING });
      chars += text?.length ?? 0;
      events += 1;
      if (events < STEP_EVENTS && chars < STEP_CHARS) continue;
      reached = Number(offset);
      break;
    }
    // FTS5 writes a part of the index to the disk at each number that is lower than the one before.
    for (const { recency, text } of found.sort((a, b) => a.recency - b.recency)) this.#add.run(recency, text);
    state.texts = reached;
  }
}
