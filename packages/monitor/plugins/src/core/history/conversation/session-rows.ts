// Loads the rows that determine a conversation's structure. They're cached, so refreshing a live
// session only reads what has changed.
import type { HistoryReader, StoredRow } from '@aepkit/history';
import { CHANGE_COLUMNS, type SessionActivity } from '@aepkit/model/activity';

import { readAll, readNumbered } from '../read-rows.js';

const CALL_COLUMNS = [
  ...CHANGE_COLUMNS,
  'subagent',
  'callId',
  'startedAt',
  'ms',
  'inputDigest',
  'tests',
] as const;
const TURN_COLUMNS = ['number', 'startedAt', 'endedAt', 'outcome', 'startEvent'] as const;

/** A call, without its texts. */
export type CallRow = Pick<StoredRow<'calls'>, (typeof CALL_COLUMNS)[number]>;
/** A turn, without its texts. */
export type TurnRow = Pick<StoredRow<'turns'>, (typeof TURN_COLUMNS)[number]>;

/** A session's rows as of `activity`. Maps are keyed and ordered by `number`. */
export interface SessionRows {
  readonly sessionId: number;
  readonly activity: SessionActivity;
  /** Sorted by start time, which can differ from number order after an import. */
  readonly turns: readonly TurnRow[];
  readonly requests: readonly StoredRow<'requests'>[];
  readonly calls: ReadonlyMap<number, CallRow>;
  readonly messages: ReadonlyMap<number, StoredRow<'messages'>>;
  readonly edits: ReadonlyMap<number, StoredRow<'edits'>>;
  readonly commits: ReadonlyMap<number, StoredRow<'commits'>>;
}

type Session = Pick<SessionRows, 'sessionId' | 'activity'>;

/** Reads a session's rows, reusing those in `previous` that can't have changed. */
export async function readSessionRows(
  history: HistoryReader,
  { sessionId, activity }: Session,
  previous?: SessionRows,
): Promise<SessionRows> {
  const previousActivity = previous?.activity;
  // A transcript may still report that an unclear call has failed.
  const unclearCalls = previousActivity?.unclearCalls.map(([_id, number]) => number) ?? [];
  const openCalls = previousActivity?.openCalls.map(({ number }) => number) ?? [];
  const background = previousActivity?.background.map(({ call }) => call.number) ?? [];
  const openEdits = previousActivity?.openEdits.map(({ number }) => number) ?? [];

  const [turns, requests, calls, messages, edits, commits] = await Promise.all([
    readAll(history, 'turns', { sessionId, columns: TURN_COLUMNS }),
    readAll(history, 'requests', { sessionId }),
    readIncrementally(history, 'calls', {
      query: { sessionId, columns: CALL_COLUMNS },
      cached: previous?.calls,
      openNumbers: [...openCalls, ...unclearCalls, ...background],
      last: activity.calls,
    }),
    readIncrementally(history, 'messages', {
      query: { sessionId },
      cached: previous?.messages,
      last: activity.messages,
    }),
    readIncrementally(history, 'edits', {
      query: { sessionId },
      cached: previous?.edits,
      openNumbers: openEdits,
      last: activity.edits,
    }),
    readIncrementally(history, 'commits', {
      query: { sessionId },
      cached: previous?.commits,
      last: activity.commits,
    }),
  ]);
  turns.sort((a, b) => a.startedAt - b.startedAt);
  return { sessionId, activity, turns, requests, calls, messages, edits, commits };
}

type GrowingTable = 'calls' | 'messages' | 'edits' | 'commits';
type Row<Table extends GrowingTable, Column extends keyof StoredRow<Table>> = Pick<
  StoredRow<Table>,
  Column | 'number'
>;

interface IncrementalQuery<Table extends GrowingTable, Column extends keyof StoredRow<Table>> {
  readonly query: { readonly sessionId: number; readonly columns?: readonly (Column | 'number')[] };
  readonly cached: ReadonlyMap<number, Row<Table, Column>> | undefined;
  /** Numbers of cached rows that may have changed. */
  readonly openNumbers?: readonly number[];
  /** The last row number to return. The activity can't tell whether later rows are still open. */
  readonly last: number;
}

async function readIncrementally<Table extends GrowingTable, Column extends keyof StoredRow<Table>>(
  history: HistoryReader,
  table: Table,
  { query, cached, openNumbers = [], last }: IncrementalQuery<Table, Column>,
): Promise<ReadonlyMap<number, Row<Table, Column>>> {
  const rows = new Map(cached);
  let probe = rows.size;
  while (openNumbers.includes(probe)) probe -= 1;
  const freshRows = await readNumbered(
    history,
    table,
    query,
    rows.size === 0 ? [] : [probe, ...openNumbers],
  );

  // An out-of-order Event renumbers the rows, which shows up as a change to a closed row.
  if (JSON.stringify(freshRows.get(probe)) !== JSON.stringify(rows.get(probe))) rows.clear();
  for (const [number, row] of freshRows) {
    if (rows.has(number)) rows.set(number, row);
  }

  for (const row of await readAll(history, table, { ...query, after: rows.size })) {
    if (row.number <= last) rows.set(row.number, row);
  }
  return rows;
}
