// Loads, counts and saves the hits of a search.
import { formatCount } from '@aepkit/activity';
import { useEffect, useRef, useState } from 'preact/hooks';

import { ApiError, get, type Session } from '../api.js';
import { withQuery } from '../format.js';
import { changed, now } from '../live.js';
import type { Hit, HitCounts, Hits } from '../schemas/index.js';
import { apiQuery } from './conditions.js';

/** Counts of hits by value. */
export type Tally = Readonly<Record<string, number>>;

/** How many hits there are, from now back to `from`. */
export interface Counts extends HitCounts {
  readonly by: Readonly<Record<'session' | 'agent' | 'tool' | 'outcome' | 'place' | 'turn' | 'time', Tally>>;
}

/** Results of a search, as far as they are loaded. */
export interface Found {
  /** Query that these results belong to. While a new search loads, it is still the previous one. */
  readonly search: string;
  readonly hits: readonly Hit[];
  readonly sessions: ReadonlyMap<number, Session>;
  /** Cursor for the next page. Undefined after the last one. */
  readonly next: number | undefined;
  readonly counts: Counts | undefined;
  readonly error: unknown;
}

const PAGE_HITS = 100;
const MAX_SAVED = 20_000;
/** Answers of the collector that are added up before the page asks whether to continue. */
const COUNT_ANSWERS = 10;
const FOLLOW_MS = 2000;
const NOTHING: Found = { search: '', hits: [], sessions: new Map(), next: undefined, counts: undefined, error: undefined };

/** Finds what the address asks for. `more` loads the next page, `countMore` counts further back. */
export function useSearch(search: string, follow: boolean): { readonly found: Found | undefined; readonly more: () => void; readonly countMore: () => void; readonly retry: () => void } {
  const [found, setFound] = useState<Found>();
  const [attempt, setAttempt] = useState(0);
  const current = useRef('');

  const load = async (before?: number): Promise<void> => {
    const page = await fetchPage<Hits>('find', search, { limit: PAGE_HITS, before });
    if (current.current !== search) return;
    setFound((known = NOTHING) => {
      const sessions = new Map([...known.sessions, ...page.sessions.map((session) => [session.key, session] as const)]);
      // Following new ones, the numbers stay until they are counted again.
      const counts = known.search === search ? known.counts : undefined;
      return { search, counts, hits: before === undefined ? page.hits : [...known.hits, ...page.hits], sessions, next: page.next, error: undefined };
    });
  };
  const count = async (from?: Counts): Promise<void> => {
    let counts = from;
    for (let answers = 0; answers < COUNT_ANSWERS && (counts === undefined || counts.next !== undefined); answers += 1) {
      const answer = await fetchPage<Counts>('find/counts', search, { before: counts?.next });
      if (current.current !== search) return;
      counts = counts === undefined ? answer : addCounts(counts, answer);
      const sum = counts;
      setFound((known = NOTHING) => ({ ...known, counts: sum }));
    }
  };
  const failed = (error: unknown): void => {
    if (current.current === search) setFound((known) => ({ ...(known?.search === search ? known : NOTHING), search, error }));
  };

  useEffect(() => {
    current.current = search;
    load().then(() => count()).catch(failed);
    return () => (current.current = '');
  }, [search, attempt]);
  useEffect(() => {
    if (!follow) return;
    let seen = changed.peek();
    const timer = setInterval(() => {
      if (seen === changed.peek() || document.hidden) return;
      seen = changed.peek();
      load().then(() => count()).catch(failed);
    }, FOLLOW_MS);
    return () => clearInterval(timer);
  }, [search, follow]);
  return {
    found,
    more: () => void load(found?.next).catch(failed),
    countMore: () => void count(found?.counts).catch(failed),
    retry: () => setAttempt(attempt + 1),
  };
}

function addCounts(sum: Counts, answer: Counts): Counts {
  const names = Object.keys(sum.by) as (keyof Counts['by'])[];
  const by = Object.fromEntries(names.map((name) => [name, addTallies(sum.by[name], answer.by[name])])) as Counts['by'];
  return { ...answer, hits: sum.hits + answer.hits, sessions: { ...sum.sessions, ...answer.sessions }, by };
}

function addTallies(a: Tally, b: Tally): Tally {
  // A tool can have any name, also `constructor`.
  const sum = new Map(Object.entries(a));
  for (const [key, count] of Object.entries(b)) sum.set(key, (sum.get(key) ?? 0) + count);
  return Object.fromEntries(sum);
}

function fetchPage<T>(route: string, search: string, page: { readonly limit?: number; readonly before: number | undefined }): Promise<T> {
  return get<T>(withQuery(`${route}?${apiQuery(search, now.peek()).toString()}`, page));
}

/** Saves the hits as a file of JSON lines. If there are too many, it saves the latest ones, and rejects with ApiError `too-many` to say so. */
export async function saveHits(search: string): Promise<void> {
  const lines: string[] = [];
  let before: number | undefined;
  do {
    const { hits, next }: Hits = await fetchPage<Hits>('find', search, { limit: PAGE_HITS, before });
    lines.push(...hits.map((hit) => `${JSON.stringify(hit)}\n`));
    before = next;
  } while (before !== undefined && lines.length < MAX_SAVED);
  const href = URL.createObjectURL(new Blob(lines, { type: 'application/x-ndjson' }));
  Object.assign(document.createElement('a'), { href, download: 'found.jsonl' }).click();
  URL.revokeObjectURL(href);
  if (before !== undefined) throw new ApiError(413, 'too-many', `the file has only the latest ${formatCount(lines.length, 'place')}. Narrow the time to save older ones`);
}
