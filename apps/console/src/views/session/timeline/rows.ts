// Loads the rows of a turn page by page, because a turn can have thousands of calls.
import type { RowFilter, TurnRow, TurnRows } from '@aepkit/api';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';

import { api } from '../../../data/source.js';
import { useLatest } from '../../../lib/hooks.js';

export const ROWS_ROUTE = 'GET /api/sessions/{sessionId}/turns/{turn}/rows';
const PAGE_ROWS = 200;
/** The size of the page cache. */
const MAX_PAGES = 10;

/** The rows of one turn that pass a filter. */
export interface RowSelection {
  readonly sessionId: number;
  readonly turn: number;
  readonly only: readonly RowFilter[] | undefined;
}

interface Page {
  rows: readonly TurnRow[];
  /** The sequence number of the last request that settled for this page. */
  request: number;
  error?: unknown;
}

/** The totals from the latest successful request. `key` identifies its selection. */
interface Totals extends Partial<Pick<TurnRows, 'total' | 'counts'>> {
  readonly request: number;
  readonly key?: string;
}

/** Requests are numbered because their responses can arrive out of order. */
let lastRequestId = 0;

/**
 * Loads the visible rows, and keeps showing them while they reload. No page is ever final, since an
 * answered request or a growing fold can change rows in the middle of a turn.
 *
 * @param open the numbers of the expanded folds, each of which groups quick calls to one tool
 * @param revision changing this value reloads the rows
 */
export function useRows(selection: RowSelection, open: readonly number[], revision: unknown) {
  const key = JSON.stringify(selection);
  // The viewport never fits more than `PAGE_ROWS` rows, so at most two pages are visible.
  const cache = useMemo(
    () => ({ key, pages: new Map<number, Page>(), visible: new Set([0]) }),
    [key],
  );
  const { pages } = cache;
  const [totals, setTotals] = useState<Totals>({ request: 0 });

  const evictDownTo = (size: number): void => {
    for (const pageIndex of pages.keys()) {
      if (pages.size > size && !cache.visible.has(pageIndex)) pages.delete(pageIndex);
    }
  };

  const load = async (pageIndex: number): Promise<void> => {
    lastRequestId += 1;
    const request = lastRequestId;
    // Keep the entry after an error too, or rendering the error would retry in an endless loop.
    const page = pages.get(pageIndex) ?? { rows: [], request };
    pages.set(pageIndex, page);
    evictDownTo(MAX_PAGES);

    const input = { ...selection, open, from: pageIndex * PAGE_ROWS, count: PAGE_ROWS };
    const result = await api.call(ROWS_ROUTE, input).catch((error: unknown) => ({ error }));
    // Accept a response even if a newer request is in flight, or a busy session would never render.
    if (request < page.request) return;
    Object.assign(page, { error: undefined, ...result, request });

    setTotals((previous) => {
      // Return a copy to force a re-render, since the page was mutated in place.
      if ('error' in result || request < previous.request) return { ...previous };
      return { ...result, request, key };
    });
  };

  const reload = (): void => {
    // Rows out of view may have changed as well.
    evictDownTo(0);
    for (const pageIndex of cache.visible) void load(pageIndex);
  };

  const setVisibleRange = (first: number, last: number): void => {
    cache.visible = new Set([first, last].map((index) => Math.floor(index / PAGE_ROWS)));
    for (const pageIndex of cache.visible) {
      if (!pages.has(pageIndex)) void load(pageIndex);
    }
  };

  const at = (index: number): TurnRow | undefined =>
    pages.get(Math.floor(index / PAGE_ROWS))?.rows[index % PAGE_ROWS];

  const latestReload = useLatest(reload);
  useLayoutEffect(() => latestReload.current(), [latestReload, key, open, revision]);
  const error = [...pages.values()].find((page) => page.error !== undefined)?.error;
  // Unlike the counts, the total depends on the filter.
  const total = totals.key === key ? totals.total : undefined;
  return { total, counts: totals.counts, error, reload, at, setVisibleRange };
}
