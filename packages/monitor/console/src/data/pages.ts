import type { Session } from '@aepkit/model/api';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';

import { useLatest } from '../lib/hooks.js';
import { connection, deletions, sessions } from './live.js';
import { type Loaded, useResource } from './load.js';

/** A list reloads at most this often, however busy the agents are. */
const RELOAD_INTERVAL_MS = 2000;
/** Beyond this many pages, the user is browsing old sessions, so live updates stop. */
const MAX_LIVE_PAGES = 2;

/** The page count of the last extended list, which is restored on returning from a session. */
let lastExtended = { key: '', pageCount: 1 };

export interface Pages<Page> extends Loaded<readonly Page[]> {
  /** Undefined once the last page is loaded. */
  readonly loadMore: (() => void) | undefined;
}

/**
 * Loads a paginated list of sessions, and reloads it when sessions change.
 *
 * @param key identifies the list
 * @param isHeld suspends reloading, except after a deletion
 */
export function usePages<Page extends { readonly next?: string | undefined }>(
  key: string,
  loadPage: (before: string | undefined) => Promise<Page>,
  isHeld: boolean,
): Pages<Page> {
  const list = useMemo(() => {
    const pageCount = lastExtended.key === key ? lastExtended.pageCount : 1;
    return { pages: [] as readonly Page[], pageCount, revision: '' };
  }, [key]);
  const revision = `${useChangeCount(isHeld || list.pageCount > MAX_LIVE_PAGES)} ${deletions.value}`;

  const load = async (): Promise<readonly Page[]> => {
    const pages = list.revision === revision ? [...list.pages] : [];
    while (pages.length < list.pageCount) {
      const last = pages.at(-1);
      if (last !== undefined && last.next === undefined) break;
      pages.push(await loadPage(last?.next));
    }
    Object.assign(list, { pages, revision });
    return pages;
  };
  const loaded = useResource(key, load, { revision });

  const loadMore = (): void => {
    if (list.pageCount > list.pages.length) return;
    list.pageCount = list.pages.length + 1;
    lastExtended = { key, pageCount: list.pageCount };
    void loaded.reload();
  };
  const hasMore = !loaded.isStale && loaded.data?.at(-1)?.next !== undefined;
  return { ...loaded, loadMore: hasMore ? loadMore : undefined };
}

/** Returns a throttled counter that increments when sessions change. */
export function useChangeCount(isHeld = false): number {
  const [snapshot, setSnapshot] = useState({ count: 0, sessions: sessions.peek() });
  const latest = useLatest(sessions.value);
  const isDue = latest.current !== snapshot.sessions && !isHeld;
  useEffect(() => {
    if (!isDue) return undefined;
    const timer = setTimeout(
      () => setSnapshot({ count: snapshot.count + 1, sessions: latest.current }),
      RELOAD_INTERVAL_MS,
    );
    return () => clearTimeout(timer);
  }, [isDue, snapshot, latest]);
  return snapshot.count;
}

/** Returns a counter that increments whenever the page reconnects. */
export function useReconnections(): number {
  const { live, hasFailed } = connection.value;
  const state = useRef({ count: 0, wasOffline: false });
  if (live && state.current.wasOffline) state.current.count += 1;
  state.current.wasOffline = hasFailed === true;
  return state.current.count;
}

/** Whether a query has any search terms, rather than just whitespace and quotes. */
export function isSearchable(text: string): boolean {
  return /[^\s"]/.test(text);
}

export function uniqueSessions(list: readonly Session[]): Session[] {
  return [...new Map(list.map((each) => [each.sessionId, each])).values()];
}
