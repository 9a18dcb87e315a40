// Loads the rows of a turn page by page, because a turn can have thousands of calls.
import type { RowFilter, TurnRow, TurnRows } from '@aepkit/api';
import type { Input } from '@aepkit/api/client';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';

import { api } from '../../../data/source.js';
import { useLatest } from '../../../ui/hooks.js';

const ROUTE = 'GET /api/sessions/{sessionId}/turns/{turn}/rows';
const PAGE_ROWS = 200;
/** Pages that stay loaded: 2,000 rows. */
const MAX_PAGES = 10;

/** The rows of one turn that pass a filter. */
export interface RowSelection {
  readonly sessionId: number;
  readonly turn: number;
  readonly only: readonly RowFilter[] | undefined;
}

/** A page that is loaded or requested. */
interface Page {
  rows: readonly TurnRow[];
  /** Number of its latest request that has ended. */
  request: number;
  /** Why that request has failed. */
  error?: unknown;
}

/** Total and counts of the latest request that succeeded, and the selection that it was for. */
interface Totals extends Partial<Pick<TurnRows, 'total' | 'counts'>> {
  readonly request: number;
  readonly subject?: string;
}

/** Requests are numbered, because an older response can arrive after a newer one. */
let requests = 0;

/** Returns a window of rows. Rejects with ApiError. */
export function fetchRows(input: Input<typeof ROUTE>): Promise<TurnRows> {
  return api.call(ROUTE, input);
}

/**
 * Loads the rows that are in view, and again when an argument changes. Meanwhile the old rows
 * stay. No page is ever final: an answered request or a growing fold changes rows in the middle of
 * a turn.
 *
 * @param open numbers of the open folds. A fold is one row for several quick calls of the same tool
 * @param revision any value. If it changes, the rows are loaded again
 */
export function useRows(selection: RowSelection, open: readonly number[], revision: unknown) {
  const subject = JSON.stringify(selection);
  // The browser window never shows more than `PAGE_ROWS` rows, so one or two pages are in view.
  const cache = useMemo(
    () => ({ subject, pages: new Map<number, Page>(), visible: new Set([0]) }),
    [subject],
  );
  const { pages } = cache;
  const [totals, setTotals] = useState<Totals>({ request: 0 });

  const evictDownTo = (size: number): void => {
    for (const number of pages.keys()) {
      if (pages.size > size && !cache.visible.has(number)) pages.delete(number);
    }
  };

  const load = async (number: number): Promise<void> => {
    requests += 1;
    const request = requests;
    // The entry also stays after an error. Otherwise drawing the error would ask again, without
    // end.
    const page = pages.get(number) ?? { rows: [], request };
    pages.set(number, page);
    evictDownTo(MAX_PAGES);

    const input = { ...selection, open, from: number * PAGE_ROWS, count: PAGE_ROWS };
    const result = await fetchRows(input).catch((error: unknown) => ({ error }));
    // A slow response counts although a later request is in flight. Otherwise a busy session would
    // never show its rows.
    if (request < page.request) return;
    Object.assign(page, { error: undefined, ...result, request });

    setTotals((known) => {
      // A copy of the old state makes Preact draw the changed page.
      if ('error' in result || request < known.request) return { ...known };
      return { ...result, request, subject };
    });
  };

  const reload = (): void => {
    // Rows out of view may have changed as well.
    evictDownTo(0);
    for (const number of cache.visible) void load(number);
  };

  const setVisibleRange = (first: number, last: number): void => {
    cache.visible = new Set([first, last].map((index) => Math.floor(index / PAGE_ROWS)));
    for (const number of cache.visible) {
      if (!pages.has(number)) void load(number);
    }
  };

  const at = (index: number): TurnRow | undefined =>
    pages.get(Math.floor(index / PAGE_ROWS))?.rows[index % PAGE_ROWS];

  const latestReload = useLatest(reload);
  useLayoutEffect(() => latestReload.current(), [latestReload, subject, open, revision]);
  const error = [...pages.values()].find((page) => page.error !== undefined)?.error;
  // The counts are the same for all filters, but the total is not.
  const total = totals.subject === subject ? totals.total : undefined;
  return { total, counts: totals.counts, error, reload, at, setVisibleRange };
}
