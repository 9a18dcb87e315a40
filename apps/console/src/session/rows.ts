// Loads the rows of a turn page by page, because a turn can have thousands of calls.
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';

import { type Call, get } from '../api.js';
import { withQuery } from '../format.js';
import type { TurnRow, TurnRows } from '../schemas/index.js';

/** Filters of the rows of a turn. */
export type Filter = 'failed' | 'repeated' | 'slow';

/** A row of a turn. The page relies on a row of the kind `call` to have its call. */
export type Row = Exclude<TurnRow, { kind: 'call' }> | (TurnRow & { kind: 'call'; call: Call });

const PAGE_ROWS = 200;
/** Pages that stay loaded: 2,000 rows. */
const MAX_PAGES = 10;

/** The rows of a turn that pass one filter. */
class RowCache {
  /** Pages that are loaded or requested, with the number and the open folds of the request that their rows are from. */
  readonly pages = new Map<number, { rows: readonly Row[]; request: number; folds: string }>();
  /** Numbers of the pages in sight. A window is never as high as a page, so these are one or two. */
  inSight = new Set([0]);
  /** Number of the latest request. */
  requests = 0;
  /** Number of all rows. Undefined until the first answer. */
  total: number | undefined;
}

/**
 * Loads the rows that are in sight, and again when an argument changes. Meanwhile the old rows stay.
 *
 * @param folds numbers of the open folds, with commas between them. A fold is one row for several quick calls of the same tool
 * @param revision any value. If it changes, the rows are loaded again
 */
export function useRows(path: string, folds: string, revision: unknown) {
  const cache = useMemo(() => new RowCache(), [path]);
  const [{ counts, error }, setLatest] = useState<{ counts?: TurnRows['counts']; error?: unknown }>({});
  const { pages } = cache;
  const evictDownTo = (size: number): void => {
    for (const number of pages.keys()) if (pages.size > size && !cache.inSight.has(number)) pages.delete(number);
  };
  const load = async (number: number): Promise<void> => {
    const request = ++cache.requests;
    // The entry also stays after an error. Otherwise drawing the error would ask again, without end.
    const page = pages.get(number) ?? { rows: [], request, folds };
    pages.set(number, page);
    evictDownTo(MAX_PAGES);
    // If the rows cannot have changed, the new total is enough.
    const finalRows = page.folds === folds && !canChange(page.rows) ? page.rows : undefined;
    const answer = await get<TurnRows>(withQuery(path, { open: folds, from: number * PAGE_ROWS, count: finalRows ? 1 : PAGE_ROWS }));
    // A slow answer counts although a later request is in flight. Otherwise a busy session would never show its rows.
    if (request < page.request) return;
    Object.assign(page, { rows: finalRows ?? answer.rows, request, folds });
    cache.total = answer.total;
    setLatest(answer);
  };
  const showError = (thrown: unknown): void => setLatest((latest) => ({ ...latest, error: thrown }));
  const reload = (): void => {
    // Rows out of sight may have changed as well.
    evictDownTo(0);
    for (const number of cache.inSight) load(number).catch(showError);
  };
  const setInSight = (first: number, last: number): void => {
    cache.inSight = new Set([first, last].map((index) => Math.floor(index / PAGE_ROWS)));
    for (const number of cache.inSight) if (!pages.has(number)) load(number).catch(showError);
  };
  const at = (index: number): Row | undefined => pages.get(Math.floor(index / PAGE_ROWS))?.rows[index % PAGE_ROWS];
  useLayoutEffect(reload, [path, folds, revision]);
  return { total: cache.total, counts, error, reload, at, setInSight };
}

/** Returns whether the rows of a page can still change: a call runs, or there is room for more. */
function canChange(rows: readonly Row[]): boolean {
  return rows.length < PAGE_ROWS || rows.some((row) => row.kind === 'call' && row.call.endedAt === null);
}
