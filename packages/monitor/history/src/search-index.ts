import type { AepEvent } from '@aepkit/envelope';
import { findSearchText, mayHaveSearchText } from '@aepkit/model/activity';
import { parseJsonQuotingLongIds } from '@aepkit/utils';

import type { Database } from './database.js';
import { fold } from './fold.js';

/** Indexing this much text takes about 3 ms. */
const PAGE_CHARS = 32 * 1024;
/**
 * Words shorter than a trigram are found by trigram prefix. The padding ensures that a text's last
 * two characters also start a trigram.
 */
const PADDING = '  ';

type EventRow = readonly [offset: number, recency: number, type: string, json: string];
type IndexedText = readonly [recency: number, text: string];

export interface IndexedEvent {
  readonly offset: number;
  readonly recency: number;
  readonly json: string;
}

/** Indexes a range of Events, stopping early after `PAGE_CHARS`. Returns the offset it reached. */
export function indexPage(db: Database, after: number, upTo: number): number {
  let end = upTo;
  const sql =
    'SELECT offset, recency, type, json FROM events WHERE offset > ? AND offset <= ? ORDER BY offset';
  const texts: IndexedText[] = [];
  let chars = 0;
  for (const [offset, recency, type, json] of db.arrays<EventRow>(sql, after, upTo)) {
    const text = mayHaveSearchText(type) ? readText(json) : undefined;
    if (text !== undefined) texts.push([recency, text]);
    chars += text?.length ?? 0;
    if (chars < PAGE_CHARS) continue;
    end = offset;
    break;
  }
  insertTexts(db, texts);
  return end;
}

export function reindex(db: Database, events: readonly IndexedEvent[]): void {
  const texts: IndexedText[] = [];
  for (const { recency, json } of events) {
    db.run('DELETE FROM texts WHERE rowid = CAST(? AS INTEGER)', recency);
    const text = readText(json);
    if (text !== undefined) texts.push([recency, text]);
  }
  insertTexts(db, texts);
}

function readText(json: string): string | undefined {
  const found = findSearchText(parseJsonQuotingLongIds(json) as AepEvent);
  return found?.source === undefined ? found?.text : found.text + PADDING + found.source;
}

/**
 * Inserts in ascending order, because FTS5 flushes a segment whenever the rowid decreases. The CAST
 * is needed because JavaScript numbers are bound as REAL.
 */
function insertTexts(db: Database, texts: readonly IndexedText[]): void {
  const sql = 'INSERT INTO texts (rowid, text) VALUES (CAST(? AS INTEGER), ?)';
  for (const [recency, text] of texts.toSorted(([a], [b]) => a - b)) {
    db.run(sql, recency, fold(text) + PADDING);
  }
}
