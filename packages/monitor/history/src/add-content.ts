// The only way a stored Event ever changes: it's replaced by a copy at a higher capture level. Its
// source, id and position stay the same, just as when an Event is gated (AEP-0001 §8.2).
import { captureOf } from '@aepkit/envelope';
import { captureRank, parseStored } from '@aepkit/envelope/internal';
import { SEQUENCED } from '@aepkit/hub/internal';

import type { Database } from './database.js';
import { type ChangedEvent, rederive } from './derive.js';

const SELECT = `SELECT offset, recency, session, json FROM events
  WHERE id = ? AND source = (SELECT source FROM sources WHERE uri = ?) AND kind = ${SEQUENCED}
    AND type = ? AND seq = ? AND session NOT IN (SELECT session FROM deleted)`;

/** Implements `History.addContent`. Must run in a transaction. */
export function addContent(db: Database, copies: readonly string[]): number {
  const updatedRows: ChangedEvent[] = [];
  for (const json of copies) {
    const copy = parseStored(json);
    const stored = db.get<ChangedEvent>(SELECT, copy.id, copy.source, copy.type, copy.seq ?? null);
    if (stored === undefined) continue;
    if (captureRank(captureOf(copy)) <= captureRank(captureOf(parseStored(stored.json)))) continue;

    const addedBytes = Buffer.byteLength(json) - Buffer.byteLength(stored.json);
    db.run('UPDATE events SET json = ? WHERE offset = ?', json, stored.offset);
    db.run('UPDATE sessions SET bytes = bytes + ? WHERE session = ?', addedBytes, stored.session);
    updatedRows.push({ ...stored, json });
  }
  rederive(db, updatedRows);
  return updatedRows.length;
}
