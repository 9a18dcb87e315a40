import type { SQLInputValue, StatementSync } from 'node:sqlite';
import type { Call, Request, Turn, Usage } from '@aepkit/activity';
import { checkLimit } from '@aepkit/envelope/internal';
import { statementsOf } from './connection.js';
import type { Reader } from './reader.js';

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
  readonly columns?: readonly Column[];
  /** Rows of one session, by `number`. Default: all sessions, by time. */
  readonly session?: number;
  /** Rows of one turn of that session. */
  readonly turn?: number;
  /** Calls with this input. */
  readonly inputDigest?: string;
  /** Outcomes of turns, calls and requests. */
  readonly outcomes?: readonly string[];
  /** Earliest start, in milliseconds since 1970. */
  readonly since?: number;
  /** Rows that started before this time, in milliseconds since 1970. */
  readonly until?: number;
  /** For the next page in a session: `number` of the last row on this one. */
  readonly after?: number;
  /** Default `ascending`. */
  readonly order?: 'ascending' | 'descending';
  /** Default 100. */
  readonly limit?: number;
}

const START = { turns: 'startedAt', calls: 'startedAt', requests: 'askedAt', usages: 'time' } as const;

/** Reads the tables that {@link ActivityWriter} writes. */
export class ActivityQueries {
  readonly #prepare: (sql: string) => StatementSync;

  constructor(reader: Reader) {
    this.#prepare = statementsOf(reader);
  }

  rows<Table extends keyof Rows, Column extends keyof StoredRow<Table>>(table: Table, query: RowQuery<Column> = {}): readonly Pick<StoredRow<Table>, Column>[] {
    const { columns, session, turn, inputDigest, outcomes, since, until, after, order = 'ascending', limit = 100 } = query;
    checkLimit('limit', limit, 0);
    const start = START[table];
    const direction = order === 'ascending' ? 'ASC' : 'DESC';
    const conditions: readonly (readonly [sql: string, value: SQLInputValue | undefined])[] = [
      ['session = ?', session],
      ['turn = ?', turn],
      ['inputDigest = ?', inputDigest],
      ['outcome IN (SELECT value FROM json_each(?))', outcomes && JSON.stringify(outcomes)],
      [`${start} >= ?`, since],
      [`${start} < ?`, until],
      [order === 'ascending' ? 'number > ?' : 'number < ?', after],
    ];
    const given = conditions.filter(([, value]) => value !== undefined);
    const where = given.length === 0 ? '' : `WHERE ${given.map(([sql]) => sql).join(' AND ')}`;
    const by = session === undefined ? `${start} ${direction}` : `number ${direction}`;
    const values = given.map(([, value]) => value as SQLInputValue);
    const rows = this.#prepare(`SELECT ${columns?.join(', ') ?? '*'} FROM ${table} ${where} ORDER BY ${by} LIMIT ?`).all(...values, limit === Infinity ? -1 : limit);
    return rows as unknown as readonly Pick<StoredRow<Table>, Column>[];
  }
}
