import type { StatementSync } from 'node:sqlite';
import type { LogOffset, Replayed } from '@aepkit/hub';
import { LogEvent } from './log-event.js';
import { Positions } from './positions.js';
import { Chunk, type ReadRows, type Reader, SCAN_ROWS } from './reader.js';
import { ANCHORED } from './schema.js';

/** Replays in the order of the log. */
export class LogReplay {
  readonly #rows: ReadRows;
  readonly #keys: StatementSync;
  readonly #positions: Positions;

  constructor(reader: Reader) {
    // Replays contain neither late nor unanchored Events, nor Events without a session.
    this.#rows = reader.prepareRows(
      `SELECT offset, iif(late = 0 AND kind <= ${ANCHORED}
         AND (:keys IS NULL OR session IN (SELECT value FROM json_each(:keys))), json, NULL) AS json
       FROM events WHERE offset > :after AND offset <= :upTo ORDER BY offset LIMIT ${SCAN_ROWS}`,
    );
    this.#positions = new Positions(reader);
    this.#keys = reader.prepare('SELECT session FROM sessions WHERE name = ?');
  }

  /** Returns all admitted Events after one offset up to another, however deep. Throws `replay-evicted` if some of them were deleted. */
  *run(after: LogOffset, upTo: LogOffset, wanted: ReadonlySet<string> | undefined): Generator<readonly Replayed[], void, void> {
    const keys = wanted === undefined ? null : JSON.stringify([...wanted].flatMap((name) => this.#keys.all(name).map(({ session }) => Number(session))));
    const chunk = new Chunk<Replayed>();
    let last = after;
    for (let more = true; more; ) {
      this.#positions.checkLog(last);
      let scanned = 0;
      for (const [offset, json] of this.#rows({ after: last, upTo, keys })) {
        last = Number(offset);
        scanned += 1;
        if (typeof json === 'string') chunk.add({ type: 'event', event: new LogEvent(json, last) }, json.length);
        if (chunk.full) break;
      }
      more = scanned === SCAN_ROWS || chunk.full;
      yield chunk.take();
    }
  }
}
