import type { StateTable } from '@aepkit/endpoint';
import type { PostgresLog, PostgresLogOptions } from '@aepkit/log-postgres';
import {
  connect,
  type Database,
  deletedPosition,
  LOG_SCHEMA,
  logOn,
  migrate,
} from '@aepkit/log-postgres/extend';

import type { History } from '../index.js';
import { Deriver } from './deriver.js';
import { deleteSessions, prune, setCheckpoint, setMarks } from './edits.js';
import { pluginStates } from './plugin-state.js';
import {
  findEvent,
  findStoredIds,
  getCheckpoint,
  listChanges,
  listRows,
  listSessions,
  readSizes,
  scanEvents,
} from './queries.js';
import { HISTORY_SCHEMA } from './schema.js';
import { search } from './search.js';
import { listSenders, moveSessions } from './senders.js';
import { scanNotableCalls, scanUsage } from './trends.js';

/** There's no `retentionMs`, since a history keeps its Events until you call `prune`. */
export type PostgresOptions = Omit<PostgresLogOptions, 'retentionMs'>;

/** A history that several processes share. `path` is its URL. */
export type PostgresHistory = History & PostgresLog & { readonly states: StateTable };

/**
 * Opens a history in PostgreSQL 15 or later, creating or upgrading its tables. Any number of
 * processes can share it.
 *
 * @throws {@link LogError} `unavailable` if the database fails, or `newer-schema` or `older-schema`
 * if its version is unsupported.
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * const history = await openPostgresHistory({ url: 'postgres://aepkit@127.0.0.1/aepkit' });
 * const hub = createHub({ log: history, id: history.id });
 * ```
 */
export async function openPostgresHistory(options: PostgresOptions): Promise<PostgresHistory> {
  const db = connect(options.url, options.password);
  try {
    return await historyOn(db, options);
  } catch (error) {
    await db.close();
    throw error;
  }
}

export async function historyOn(db: Database, options: PostgresOptions): Promise<PostgresHistory> {
  await migrate(db.log, LOG_SCHEMA);
  await migrate(db.log, HISTORY_SCHEMA);
  const parts = await logOn(db, { ...options, retentionMs: Infinity });
  const { log, shared } = parts;
  const deriver = new Deriver(db, parts);
  await deriver.start();
  // Edits use the `read` pool too, so that slow ones can't starve the log.
  const { read } = db;

  return {
    ...log,
    path: options.url,
    states: pluginStates(db.log),
    backup: undefined,
    revision: () => deriver.revision,
    senders: () => listSenders(read),
    move: (transfer) => deriver.announce(moveSessions(read, transfer)),
    sync: () => deriver.sync(),
    onChange(listener) {
      deriver.on('change', listener);
      return () => void deriver.off('change', listener);
    },
    sessions: (query) => listSessions(read, query),
    changes: (after, limit) => listChanges(read, { after, upTo: deriver.revision }, limit),
    rows: (table, query) => listRows(read, table, query),
    events: (query) => scanEvents(read, query),
    event: (source, id) => findEvent(read, source, id),
    storedIds: (ids) => findStoredIds(read, ids),
    has: async (source, id) => (await findEvent(read, source, id)) !== undefined,
    search: (query) => search(read, query),
    usage: (period) => scanUsage(read, period),
    notableCalls: (period) => scanNotableCalls(read, period),
    deletedPosition: (session) => deletedPosition(read, session),
    checkpoint: (name) => getCheckpoint(db.log, name),
    setCheckpoint: (name, value) => setCheckpoint(db.log, { name, value }, shared.head.tag),
    mark: (session, marks) => deriver.announce(setMarks(read, session, marks)),
    delete: (sessionIds) => deriver.announce(deleteSessions(read, sessionIds)),
    prune: (retention) => deriver.announce(prune(read, retention, shared.offset)),
    stats: async () => ({ ...(await readSizes(read)), walBytes: 0 }),
    // `part` doesn't matter here, since rows and the search index are derived together.
    caughtUp: () => deriver.caughtUp(),
  };
}
