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

/**
 * A page that is loaded or requested. `request` is the number of its latest answered request.
 * `error` says why that request failed.
 */
interface Page {
  rows: readonly Row[];
  request: number;
  error?: unknown;
}

/** Requests are numbered, because an older answer can arrive after a newer one. */
let requests = 0;

/**
 * Loads the rows that are in sight, and again when an argument changes. Meanwhile the old rows
 * stay. No page is ever final: an answered question or a growing fold changes rows in the middle of
 * a turn.
 *
 * @param path path of the rows in the API, with the {@link Filter} in its query
 * @param folds numbers of the open folds, with commas between them. A fold is one row for several
 *   quick calls of the same tool
 * @param revision any value. If it changes, the rows are loaded again
 */
export function useRows(path: string, folds: string, revision: unknown) {
  // The browser window never shows more than `PAGE_ROWS` rows, so one or two pages are in sight.
  const cache = useMemo(() => ({ pages: new Map<number, Page>(), inSight: new Set([0]) }), [path]);
  const [latest, setLatest] = useState<Partial<TurnRows> & { request: number; path?: string }>({
    request: 0,
  });
  const { pages } = cache;
  const evictDownTo = (size: number): void => {
    for (const number of pages.keys()) {
      if (pages.size > size && !cache.inSight.has(number)) pages.delete(number);
    }
  };
  const load = async (number: number): Promise<void> => {
    const request = ++requests;
    // The entry also stays after an error. Otherwise drawing the error would ask again, without
    // end.
    const page = pages.get(number) ?? { rows: [], request };
    pages.set(number, page);
    evictDownTo(MAX_PAGES);
    const answer = await get<TurnRows>(
      withQuery(path, { open: folds, from: number * PAGE_ROWS, count: PAGE_ROWS }),
    ).catch((error: unknown) => ({ error }));
    // A slow answer counts although a later request is in flight. Otherwise a busy session would
    // never show its rows.
    if (request < page.request) return;
    Object.assign(page, { error: undefined, ...answer, request });
    // Total and counts come from the latest request that succeeded. Otherwise, a copy of the old
    // state makes Preact draw the changed page.
    setLatest((known) =>
      'error' in answer || request < known.request ? { ...known } : { ...answer, request, path },
    );
  };
  const reload = (): void => {
    // Rows out of sight may have changed as well.
    evictDownTo(0);
    for (const number of cache.inSight) void load(number);
  };
  const setInSight = (first: number, last: number): void => {
    cache.inSight = new Set([first, last].map((index) => Math.floor(index / PAGE_ROWS)));
    for (const number of cache.inSight) if (!pages.has(number)) void load(number);
  };
  const at = (index: number): Row | undefined =>
    pages.get(Math.floor(index / PAGE_ROWS))?.rows[index % PAGE_ROWS];
  useLayoutEffect(reload, [path, folds, revision]);
  const error = [...pages.values()].find((page) => page.error !== undefined)?.error;
  // The counts are the same for all filters, but the total is not.
  return {
    total: latest.path === path ? latest.total : undefined,
    counts: latest.counts,
    error,
    reload,
    at,
    setInSight,
  };
}
