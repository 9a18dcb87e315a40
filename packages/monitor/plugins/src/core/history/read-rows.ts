import type { HistoryReader, RowQuery, Rows, StoredRow } from '@aepkit/history';
import { Slices } from '@aepkit/utils/slices';

const PAGE_ROWS = 1000;

/** Pages through all of a session's matching rows. The columns must include `number`. */
export async function readAll<Table extends keyof Rows, Column extends keyof StoredRow<Table>>(
  history: HistoryReader,
  table: Table,
  query: RowQuery<Column | 'number'>,
) {
  const rows: Pick<StoredRow<Table>, Column | 'number'>[] = [];
  const slices = new Slices();
  for (;;) {
    const page = await history.rows(table, {
      ...query,
      after: rows.at(-1)?.number ?? query.after,
      limit: PAGE_ROWS,
    });
    rows.push(...page);
    if (page.length < PAGE_ROWS) return rows;
    // Hook calls and other requests must not wait for a long session.
    await slices.next();
  }
}

/** Reads specific rows of a session, keyed by number. */
export async function readNumbered<Table extends keyof Rows, Column extends keyof StoredRow<Table>>(
  history: HistoryReader,
  table: Table,
  query: RowQuery<Column | 'number'>,
  numbers: readonly number[],
) {
  // Use one query per run of consecutive numbers. Once sorted, those share `number - index`.
  const sorted = new Set(numbers.toSorted((a, b) => a - b));
  const runs = Map.groupBy(sorted, (number, index) => number - index);

  const pages = await Promise.all(
    Array.from(runs.values(), (run) =>
      history.rows(table, { ...query, after: Math.min(...run) - 1, limit: run.length }),
    ),
  );
  return new Map(pages.flat().map((row) => [row.number, row]));
}
