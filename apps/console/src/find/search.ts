// Loads, counts and saves the hits of a search.
import { useState } from 'preact/hooks';

import { ApiError, get } from '../api.js';
import { formatCount, type QueryChanges, withQuery } from '../format.js';
import { now } from '../live.js';
import { useTask } from '../load.js';
import type { HitCounts, Hits } from '../schemas/index.js';
import { apiQuery } from './conditions.js';

/** Counts of hits by value. */
export type Tally = Readonly<Record<string, number>>;

/**
 * Numbers of hits, in total and by group. If older hits are not counted yet, `from` is the earliest
 * time that was counted.
 */
export interface Counts extends HitCounts {
  readonly by: Readonly<
    Record<'session' | 'agent' | 'tool' | 'outcome' | 'place' | 'turn' | 'time', Tally>
  >;
}

/** Results of a search, as far as they are loaded. `next` is the cursor for older hits. */
export interface Found extends Pick<Hits, 'hits' | 'sessions' | 'next'> {
  /** Query that these results belong to. While a new search loads, it is still the previous one. */
  readonly search: string;
  readonly counts?: Counts;
  readonly error?: unknown;
}

const PAGE_HITS = 100;
const MAX_SAVED = 20_000;
/**
 * The collector counts hits in parts, one for each request. After this many parts, the page asks
 * whether to continue.
 */
const COUNT_ANSWERS = 10;
/** Minimum time between two runs of the same search. */
const FOLLOW_MS = 2000;
const NOTHING: Found = { search: '', hits: [], sessions: [] };

/**
 * Runs the search for the query of an address, and again when `revision` changes. `found` is
 * undefined until the first answer.
 */
export function useSearch(search: string, revision: unknown) {
  const [found, setFound] = useState<Found>();
  const { rerun, stop } = useTask(search, revision, FOLLOW_MS, (): Promise<void> =>
    loadHits()
      .then(() => count())
      .catch(showError),
  );
  const update = (changes: Partial<Found>): void => {
    if (!stop.aborted) {
      setFound((known) => ({
        ...(known?.search === search ? known : NOTHING),
        search,
        ...changes,
      }));
    }
  };
  const showError = (error: unknown): void => update({ error });
  const loadHits = async (known = NOTHING): Promise<void> => {
    const page = await fetchPage<Hits>('find', search, { limit: PAGE_HITS, before: known.next });
    update({
      hits: [...known.hits, ...page.hits],
      sessions: [...page.sessions, ...known.sessions],
      next: page.next,
      error: undefined,
    });
  };
  const count = async (known?: Counts, answersLeft = COUNT_ANSWERS): Promise<void> => {
    if (stop.aborted || answersLeft === 0) return;
    const answer = await fetchPage<Counts>('find/counts', search, { before: known?.next });
    const counts = known === undefined ? answer : addCounts(known, answer);
    update({ counts });
    if (counts.next !== undefined) await count(counts, answersLeft - 1);
  };
  // The results of the previous search are still shown while this one loads. They must not be
  // continued.
  const current = found?.search === search ? found : NOTHING;
  const loadOlder = (): void => void loadHits(current).catch(showError);
  const countOlder = (): void => void count(current.counts).catch(showError);
  return { found, loadOlder, countOlder, retry: rerun };
}

function addCounts(sum: Counts, answer: Counts): Counts {
  const names = Object.keys(sum.by) as (keyof Counts['by'])[];
  const by = Object.fromEntries(
    names.map((name) => [name, addTallies(sum.by[name], answer.by[name])]),
  ) as Counts['by'];
  return {
    ...answer,
    hits: sum.hits + answer.hits,
    sessions: { ...sum.sessions, ...answer.sessions },
    by,
  };
}

function addTallies(a: Tally, b: Tally): Tally {
  // A tool can have any name, also `constructor`.
  const sum = new Map(Object.entries(a));
  for (const [key, count] of Object.entries(b)) sum.set(key, (sum.get(key) ?? 0) + count);
  return Object.fromEntries(sum);
}

function fetchPage<T>(route: string, search: string, page: QueryChanges): Promise<T> {
  return get<T>(withQuery(`${route}?${apiQuery(search, now.peek()).toString()}`, page));
}

/**
 * Saves the hits as a file of JSON lines. If there are too many, it saves the latest ones, and
 * rejects with ApiError `too-many` to say so.
 */
export async function saveHits(search: string): Promise<void> {
  const lines: string[] = [];
  let before: number | undefined;
  do {
    const { hits, next }: Hits = await fetchPage<Hits>('find', search, {
      limit: PAGE_HITS,
      before,
    });
    lines.push(...hits.map((hit) => `${JSON.stringify(hit)}\n`));
    before = next;
  } while (before !== undefined && lines.length < MAX_SAVED);
  const href = URL.createObjectURL(new Blob(lines, { type: 'application/x-ndjson' }));
  Object.assign(document.createElement('a'), { href, download: 'found.jsonl' }).click();
  URL.revokeObjectURL(href);
  if (before === undefined) return;
  // No request has failed, but the page shows the message of an error only if it is an ApiError.
  throw new ApiError(
    413,
    'too-many',
    `the file has only the latest ${formatCount(lines.length, 'place')}. Narrow the time to save older ones`,
  );
}
