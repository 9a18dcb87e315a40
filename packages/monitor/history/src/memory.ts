// A history without a file or a writer thread. An export reads its copy of a session from one,
// and the demo runs one in the browser, on SQLite's WebAssembly build.
import { addListener } from '@aepkit/utils';

import { Database } from './database.js';
import { finishDeletion, startDeletion } from './deletion.js';
import { deriveSome } from './derive.js';
import { GroupCommit } from './group-commit.js';
import type { History, HistoryReader } from './history.js';
import { setCheckpoint, setMarks } from './marks.js';
import { migrate } from './migrations.js';
import { createQueries } from './read-history.js';
import { Reader } from './reader.js';
import { Writer } from './writer.js';

const PATH = ':memory:';

/** The part of a {@link History} that needs no file. */
export type MemoryHistory = HistoryReader &
  Pick<History, 'append' | 'onChange' | 'mark' | 'delete' | 'setCheckpoint'> & { close(): void };

/**
 * Opens an empty in-memory history. Every change updates rows and the search index synchronously,
 * so append only a few Events at a time.
 *
 * @param part `rows` leaves the search index empty
 */
export function openMemoryHistory(part: 'rows' | 'search' = 'search'): MemoryHistory {
  const db = new Database(PATH);
  migrate(db, 0);
  const writer = new Writer(db, { path: PATH });
  const reader = new Reader(PATH, db);
  const listeners = new Set<() => void>();

  async function change<T>(work: () => T): Promise<T> {
    const result = await Promise.resolve().then(work);
    deriveSome(db, { part, upTo: writer.offset }, Infinity);
    for (const listener of [...listeners]) listener();
    return result;
  }

  const commits = new GroupCommit(0, (group) => change(() => writer.commit(group)));
  return {
    ...createQueries(reader),
    close: () => db.close(),
    caughtUp: () => commits.drained(),
    append: (batch, sender) => commits.append(batch, sender),
    onChange: (listener) => addListener(listeners, listener),
    mark: (sessionId, marks) => change(() => setMarks(db, sessionId, marks)),
    setCheckpoint: (name, value) => change(() => setCheckpoint(db, name, value)),
    delete: (sessionIds) =>
      change(() => {
        // No file holds the text, so there's none to scrub.
        const deleted = db.transaction('write', () => startDeletion(db, sessionIds, 'retention'));
        Array.from(finishDeletion(db, PATH, () => []));
        writer.clearCache();
        return deleted;
      }),
  };
}
