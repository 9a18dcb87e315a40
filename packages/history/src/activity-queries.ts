import type { Call, Request, Turn, Usage } from '@aepkit/activity';

import { conditions, type Database, IN_LIST, sqlLimit } from './database.js';

/** Rows by their table. */
export interface Rows {
  readonly turns: Readonly<Turn>;
  readonly calls: Readonly<Call>;
  readonly requests: Readonly<Request>;
  readonly usages: Readonly<Usage>;
}

/** A row with the {@link SessionSummary.key} of its session. */
export type StoredRow<Table extends keyof Rows> = Rows[Table] & { readonly session: number };

/** Conditions of {@link History.rows}. A row has to meet all of them. */
export interface RowQuery<Column = string> {
  /** Columns to read. Default: all. */
  readonly columns?: readonly Column[] | undefined;
  /** Rows of one session, by `number`. Default: all sessions, by time. */
  readonly session?: number | undefined;
  /** Rows of one turn of that session. */
  readonly turn?: number | undefined;
  /** Calls with this input. */
  readonly inputDigest?: string | undefined;
  /** Outcomes of turns, calls and requests. */
  readonly outcomes?: readonly string[] | undefined;
  /** Earliest start, in milliseconds since 1970. */
  readonly since?: number | undefined;
  /** Rows that started before this time, in milliseconds since 1970. */
  readonly until?: number | undefined;
  /** For the next page in a session: `number` of the last row on this one. */
  readonly after?: number | undefined;
  /** Default `ascending`. */
  readonly order?: 'ascending' | 'descending' | undefined;
  /** Default 100. */
  readonly limit?: number | undefined;
}

const START = { turns: 'startedAt', calls: 'startedAt', requests: 'askedAt', usages: 'time' } as const;

/** See {@link History.rows}. */
export function rows<Row>(db: Database, table: keyof Rows, { columns, order, limit = 100, ...wanted }: RowQuery<PropertyKey> = {}): Row[] {
  const start = START[table];
  const where = conditions({
    'session = ?': wanted.session,
    'turn = ?': wanted.turn,
    'inputDigest = ?': wanted.inputDigest,
    [`outcome ${IN_LIST}`]: wanted.outcomes,
    [`${start} >= ?`]: wanted.since,
    [`${start} < ?`]: wanted.until,
    [order === 'descending' ? 'number < ?' : 'number > ?']: wanted.after,
  });
  const by = `${wanted.session === undefined ? start : 'number'} ${order === 'descending' ? 'DESC' : 'ASC'}`;
  return db.all(`SELECT ${columns?.join(', ') ?? '*'} FROM ${table} WHERE ${where.sql} ORDER BY ${by} LIMIT ?`, ...where.values, sqlLimit(limit));
}
