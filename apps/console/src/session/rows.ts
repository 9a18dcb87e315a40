import type { Call, Request } from '@aepkit/activity';
import { useEffect, useRef, useState } from 'preact/hooks';

import { get } from '../api.js';

/** Filters of the rows of a turn. */
export type Filter = 'failed' | 'repeated' | 'slow';

/** A row of a turn. Times are in milliseconds since 1970. */
export type Row = { readonly at: number } & (
  | { readonly kind: 'call'; readonly call: Call; readonly sameAs?: number }
  | { readonly kind: 'fold'; readonly number: number; readonly count: number; readonly different: number; readonly ms: number; readonly until: number; readonly calls: readonly Call[] }
  | { readonly kind: 'pause'; readonly ms: number }
  | { readonly kind: 'gap'; readonly until: number; readonly events: number }
  | { readonly kind: 'request'; readonly request: Request }
);

/** Returns the address of a turn, or of one of its calls. */
export type HrefOf = (place: { readonly turn: number | null; readonly number?: number }) => string;

interface Page {
  readonly total: number;
  readonly from: number;
  readonly rows: readonly Row[];
  readonly counts: Readonly<Record<Filter, number>>;
}

/** Rows of a turn, loaded where they are in sight. */
export interface Rows {
  /** Undefined until the first answer. */
  readonly total: number | undefined;
  readonly counts: Readonly<Record<Filter, number>> | undefined;
  readonly failed: boolean;
  at(index: number): Row | undefined;
  /** Says which rows are in sight. */
  show(first: number, last: number): void;
}

const PAGE = 200;
/** Pages that stay loaded: 2,000 rows. */
const MAX_PAGES = 10;

/** Loads the rows of a turn in pages around those in sight, and again when `revision` changes. */
export function useRows(path: string, revision: unknown): Rows {
  const [state, setState] = useState<{ readonly path: string; readonly total?: number; readonly counts?: Page['counts']; readonly failed: boolean }>({ path, failed: false });
  const pages = useRef(new Map<number, readonly Row[]>());
  const busy = useRef(new Map<number, number>());
  const loads = useRef({ started: 0, shown: new Map<number, number>() });
  const sight = useRef<readonly [number, number]>([0, 0]);
  const latest = useRef(path);
  if (latest.current !== path) {
    latest.current = path;
    pages.current = new Map();
    busy.current = new Map();
    sight.current = [0, 0];
  }

  /** Whether rows can still change: a call runs, or there is room for more. */
  const canChange = (page: number): boolean => {
    const rows = pages.current.get(page);
    return rows === undefined || rows.length < PAGE || rows.some((row) => row.kind === 'call' && row.call.endedAt === null);
  };
  const load = async (page: number, count = PAGE): Promise<void> => {
    const loading = ++loads.current.started;
    busy.current.set(page, loading);
    try {
      const { total, rows, counts } = await get<Page>(`${path}&from=${page * PAGE}&count=${count}`);
      // A slow answer counts although a later request is in flight. Otherwise a busy session would never show its rows.
      if (latest.current !== path || loading < (loads.current.shown.get(page) ?? 0)) return;
      loads.current.shown.set(page, loading);
      if (count === PAGE) {
        pages.current.delete(page);
        pages.current.set(page, rows);
      }
      const [first, last] = sight.current;
      for (const known of pages.current.keys()) if (pages.current.size > MAX_PAGES && (known < first - 1 || known > last + 1)) pages.current.delete(known);
      setState({ path, total, counts, failed: false });
    } catch {
      if (latest.current === path) setState((known) => ({ ...known, path, failed: true }));
    } finally {
      if (busy.current.get(page) === loading) busy.current.delete(page);
    }
  };
  useEffect(() => {
    const [first, last] = sight.current;
    // For rows that stay as they are, the new total is enough.
    for (let page = first; page <= last; page += 1) if (page === first || canChange(page)) void load(page, canChange(page) ? PAGE : 1);
    // Rows out of sight may have changed as well.
    for (const known of pages.current.keys()) if (known < first || known > last) pages.current.delete(known);
  }, [path, revision]);

  const known = state.path === path ? state : undefined;
  return {
    total: known?.total,
    counts: state.counts,
    failed: known?.failed === true,
    at: (index) => pages.current.get(Math.floor(index / PAGE))?.[index % PAGE],
    show(first, last) {
      sight.current = [Math.floor(Math.max(0, first) / PAGE), Math.floor(Math.max(0, last) / PAGE)];
      for (let page = sight.current[0]; page <= sight.current[1]; page += 1) if (!pages.current.has(page) && !busy.current.has(page)) void load(page);
    },
  };
}
