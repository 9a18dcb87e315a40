import { hash } from 'node:crypto';

import { HistoryError } from '@aepkit/history';
import pg from 'pg';

const CONNECT_MS = 5000;
const STATEMENT_MS = 30_000;
const POOL_CONNECTIONS = 5;
/** Size after which a page of Events ends, in bytes. */
const PAGE_BYTES = 262_144;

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
  const [readers, writers] = [createPool(), createPool()];
  const queryOn =
    (pool: pg.Pool): Query =>
    async <Row>(sql: string, ...values: readonly unknown[]) => {
      try {
        return (await pool.query(sql, [...values])).rows as Row[];
      } catch (error) {
        // Without the cause: its details can quote Events.
        const { message, code } = error as NodeJS.ErrnoException;
        throw new HistoryError(
          pool.ending ? 'closed' : 'unavailable',
          `PostgreSQL: ${message || code}`,
        );
      }
    };
  let listener: pg.Client | undefined;
  return {
    read: queryOn(readers),
    log: queryOn(writers),
    listen(onNotice) {
      if (listener !== undefined) return;
      const client = (listener = new pg.Client(config));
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
  if ((await query(MAY_LOSE_COMMITS).catch(() => [])).length === 0) return;
  warn?.(
    'PostgreSQL can lose acknowledged Events in a failover or a crash. Set synchronous_commit = on there, and name your standbys in synchronous_standby_names',
  );
}

/**
 * Returns a name as the tables have it. PostgreSQL cannot store U+0000 or half a character, so
 * names are escaped as in JSON.
 */
export function escaped(name: string | undefined): string | null {
  return name === undefined ? null : JSON.stringify(name).slice(1, -1);
}

/** Returns the name that {@link escaped} has stored. */
export function unescaped(stored: string): string {
  return JSON.parse(`"${stored}"`) as string;
}

/**
 * Returns the key of a name in indexes, which cannot have long strings. Its 128 bits fit a column
 * of the type `uuid`.
 */
export function digestOf(name: string | undefined): string | null {
  return name === undefined ? null : hash('sha256', JSON.stringify(name)).slice(0, 32);
}

/**
 * Returns JSON text that `jsonb` accepts. It replaces the characters that PostgreSQL cannot store.
 */
export function jsonb(value: unknown): string {
  return JSON.stringify(value, (_name, member: unknown) =>
    typeof member === 'string' ? member.replace(/[\0\p{Surrogate}]/gu, '\ufffd') : member,
  );
}

/**
 * Wraps an ordered query so that it ends with the row at which the column `json` adds up to
 * `PAGE_BYTES`. The first row is returned, however large.
 */
export function limitBytes(sql: string): string {
  return `SELECT * FROM (
    SELECT *, coalesce(sum(octet_length(json)) OVER (ROWS UNBOUNDED PRECEDING), 0) - coalesce(octet_length(json), 0) AS earlier FROM (${sql}) AS found
  ) AS sized WHERE earlier < ${PAGE_BYTES}`;
}

/**
 * Returns a number that fits into `bigint`, also for `Infinity`. Rounding up keeps the meaning of
 * `>=` and `<`.
 */
export function sqlInteger(value: number): number {
  if (Number.isNaN(value)) throw new RangeError('times and limits must be numbers');
  return Math.ceil(Math.min(Math.max(value, Number.MIN_SAFE_INTEGER), Number.MAX_SAFE_INTEGER));
}

/**
 * Joins the conditions that have a value with `AND`. Each `?` stands for the value of its
 * condition.
 */
export function conditions(parts: Readonly<Record<string, unknown>>): {
  sql: string;
  values: unknown[];
} {
  const given = Object.entries(parts).filter(([, value]) => value !== undefined && value !== null);
  const numbered = given.map(([sql], index) => sql.replaceAll('?', () => `$${index + 1}`));
  return {
    sql: ['true', ...numbered].join(' AND '),
    values: given.map(([, value]) => (typeof value === 'number' ? sqlInteger(value) : value)),
  };
}
