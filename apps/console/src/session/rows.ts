// Loads the rows of a turn page by page, because a turn can have thousands of calls.
import type { Call } from '@aepkit/activity';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';

import { get } from '../api.js';
import { withQuery } from '../format.js';
import type { TurnRow, TurnRows } from '../schemas/index.js';

/** Filters of the rows of a turn. */
export type Filter = 'failed' | 'repeated' | 'slow';

/** A row of a turn. The page relies on a row of the kind `call` to have its call. */
export type Row = Exclude<TurnRow, { kind: 'call' }> | (TurnRow & { kind: 'call'; call: Call });

/** Returns the address of a turn, or of one of its calls. */
export type HrefOf = (place: { readonly turn: number | null; readonly number?: number }) => string;

interface Page extends TurnRows {
  readonly rows: readonly Row[];
}

/** Rows of a turn, loaded where they are in sight. */
export interface Rows {
  /** Undefined until the first answer. */
  readonly total: number | undefined;
  readonly counts: Readonly<Record<Filter, number>> | undefined;
  /** Why the last request failed. */
  readonly error: unknown;
  readonly reload: () => void;
  at(index: number): Row | undefined;
  /** Says which rows are in sight. */
  show(first: number, last: number): void;
}

const PAGE_ROWS = 200;
/** Pages that stay loaded: 2,000 rows. */
const MAX_PAGES = 10;

/** The loaded pages of one list of rows. */
class Pages {
  readonly rows = new Map<number, readonly Row[]>();
  /** Number of the latest request for each page that is in flight. */
  readonly inFlight = new Map<number, number>();
  /** Request whose answer each page shows. */
  readonly shown = new Map<number, { readonly number: number; readonly open: string }>();
  requests = 0;
  /** Pages in sight. A window is never as high as a page, so these are one or two. */
  sight: ReadonlySet<number> = new Set([0]);
  total: number | undefined;
  error: unknown;
}

/** Loads the rows of a turn in pages around those in sight, and again when `revision` or the `open` folds change. Meanwhile the old rows stay. */
export function useRows(path: string, open: string, revision: unknown): Rows {
  const pages = useMemo(() => new Pages(), [path]);
  const [{ counts }, setLatest] = useState<{ readonly counts?: Page['counts'] }>({});
  const keepAtMost = (count: number): void => {
    for (const page of pages.rows.keys()) if (pages.rows.size > count && !pages.sight.has(page)) pages.rows.delete(page);
  };
  const load = async (page: number): Promise<void> => {
    const number = ++pages.requests;
    // For rows that stay as they are, the new total is enough.
    const count = pages.shown.get(page)?.open !== open || canChange(pages.rows.get(page)) ? PAGE_ROWS : 1;
    if (count === PAGE_ROWS) pages.inFlight.set(page, number);
    try {
      const answer = await get<Page>(withQuery(path, { open, from: page * PAGE_ROWS, count }));
      if (pages.inFlight.get(page) === number) pages.inFlight.delete(page);
      // A slow answer counts although a later request is in flight. Otherwise a busy session would never show its rows.
      if (number < (pages.shown.get(page)?.number ?? 0)) return;
      pages.shown.set(page, { number, open });
      if (count === PAGE_ROWS) pages.rows.set(page, answer.rows);
      pages.total = answer.total;
      pages.error = undefined;
      keepAtMost(MAX_PAGES);
      setLatest(answer);
    } catch (error) {
      // The page stays marked as in flight until `reload`. Otherwise drawing the error would ask again, without end.
      pages.error = error;
      setLatest((latest) => ({ ...latest }));
    }
  };
  const reload = (): void => {
    // Rows out of sight may have changed as well.
    keepAtMost(0);
    pages.inFlight.clear();
    for (const page of pages.sight) void load(page);
  };
  useLayoutEffect(reload, [path, open, revision]);
  return {
    total: pages.total,
    counts,
    error: pages.error,
    reload,
    at: (index) => pages.rows.get(Math.floor(index / PAGE_ROWS))?.[index % PAGE_ROWS],
    show(first, last) {
      pages.sight = new Set([first, last].map((index) => Math.floor(index / PAGE_ROWS)));
      for (const page of pages.sight) if (!pages.rows.has(page) && !pages.inFlight.has(page)) void load(page);
    },
  };
}

/** Returns whether the rows of a page can still change: a call runs, or there is room for more. */
function canChange(rows: readonly Row[] = []): boolean {
  return rows.length < PAGE_ROWS || rows.some((row) => row.kind === 'call' && row.call.endedAt === null);
}
