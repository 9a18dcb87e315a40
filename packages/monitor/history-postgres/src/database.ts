import { HistoryError } from '@aepkit/history';
import pg from 'pg';

import { toDatabaseError } from './errors.js';

const CONNECT_MS = 5000;
const STATEMENT_MS = 30_000;
const POOL_CONNECTIONS = 5;

/**
 * Runs one statement as its own transaction. So a process that stops between statements holds no
 * lock. Rejects with HistoryError.
 */
export type Query = <Row>(sql: string, ...values: readonly unknown[]) => Promise<Row[]>;

/** Connections to a database. */
export interface Database {
  /** For queries and edits, which can take long. */
  readonly read: Query;
  /** For the log. It has its own connections, so slow statements on `read` cannot use them up. */
  readonly log: Query;
  /**
   * Listens for `NOTIFY aepkit`, unless it does already. Call it from time to time, since
   * connections break.
   */
  listen(onNotice: (payload: string | undefined) => void): void;
  close(): Promise<void>;
}

/** Creates connections when they are needed. */
export function connect(url: URL, password: string | undefined): Database {
  const address = new URL(url);
  if (password !== undefined) address.searchParams.set('password', password);
  const types = new pg.TypeOverrides();
  // `pg` returns `bigint` as a string. Our offsets, times and revisions fit into a number.
  types.setTypeParser(pg.types.builtins.INT8, Number);
  const config = {
    connectionString: address.href,
    types,
    application_name: 'aepkit',
    keepAlive: true,
    connectionTimeoutMillis: CONNECT_MS,
    statement_timeout: STATEMENT_MS,
    // The server enforces `statement_timeout`. If the server has lost its power, only this timeout
    // of the client ends the wait.
    query_timeout: STATEMENT_MS + CONNECT_MS,
  };

  // The next query replaces an idle connection that broke.
  const createPool = (): pg.Pool =>
    new pg.Pool({ ...config, max: POOL_CONNECTIONS }).on('error', () => undefined);
  const readers = createPool();
  const writers = createPool();
  let listener: pg.Client | undefined;
  return {
    read: queryOn(readers),
    log: queryOn(writers),
    listen(onNotice) {
      if (listener !== undefined) return;
      const client = new pg.Client(config);
      listener = client;
      const forget = (): void => {
        if (listener === client) listener = undefined;
        void client.end();
      };
      client.on('notification', ({ payload }) => onNotice(payload)).on('error', forget);
      client
        .connect()
        .then(() => client.query('LISTEN aepkit'))
        .catch(forget);
    },
    async close() {
      await Promise.all([listener?.end(), readers.end(), writers.end()]);
    },
  };
}

function queryOn(pool: pg.Pool): Query {
  return async <Row>(sql: string, ...values: readonly unknown[]) => {
    try {
      const { rows } = await pool.query(sql, [...values]);
      return rows as Row[];
    } catch (error) {
      if (pool.ending) throw new HistoryError('closed', 'the history is closed. Open it again');
      throw toDatabaseError(error);
    }
  };
}

/**
 * Returns a row if commits can be lost. It does not check the state of standbys, because a user
 * without special rights sees only that they exist.
 */
const MAY_LOSE_COMMITS = `SELECT FROM current_setting('synchronous_commit') AS level WHERE level = 'off'
  OR (level = 'local' OR current_setting('synchronous_standby_names') = '') AND EXISTS (SELECT FROM pg_stat_replication WHERE application_name <> 'pg_basebackup')`;

/**
 * Warns if the server confirms a commit before its disk has it, or before a connected standby has
 * it.
 */
export async function checkDurability(
  query: Query,
  warn: ((message: string) => void) | undefined,
): Promise<void> {
  // A hosted database may hide its standbys.
  const risks = await query(MAY_LOSE_COMMITS).catch(() => []);
  if (risks.length === 0) return;
  warn?.(
    'PostgreSQL can lose acknowledged Events in a failover or a crash. Set synchronous_commit = on there, and name your standbys in synchronous_standby_names',
  );
}
