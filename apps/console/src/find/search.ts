// Loads, counts and saves the hits of a search.
import type { HitCounts, Hits } from '@aepkit/api';
import { ApiError } from '@aepkit/api/client';
import { formatCount } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { api } from '../api.js';
import { download } from '../controls.js';
import { now } from '../live.js';
import { useTask } from '../load.js';
import { toApiQuery } from './conditions.js';

/** Counts of hits by value. */
export type Tally = Readonly<Record<string, number>>;

/** Results of a search, as far as they are loaded. `next` is the cursor for older hits. */
export interface Found extends Pick<Hits, 'hits' | 'sessions' | 'next' | 'pendingSessions'> {
  /** Query that these results belong to. While a new search loads, it is still the previous one. */
  readonly search: string;
  readonly counts?: HitCounts;
  readonly error?: unknown;
}

const PAGE_HITS = 100;
const MAX_SAVED = 20_000;
/**
 * The collector counts hits in parts, one for each request. After this many parts, the page asks
 * whether to continue.
 */
const MAX_COUNT_PARTS = 10;
/** Minimum time between two runs of the same search. */
const FOLLOW_MS = 2000;
const NOTHING: Found = { search: '', hits: [], sessions: [] };

/**
 * Runs the search for the query of an address, and again when `revision` changes. `found` is
 * undefined until the first response.
 */
export function useSearch(search: string, revision: unknown) {
  const [found, setFound] = useState<Found>();
  const searchAndCount = async (): Promise<void> => {
    await loadHits(NOTHING);
    await count(undefined);
  };
  const repetition = { revision, pauseMs: FOLLOW_MS };
  const { rerun, stop } = useTask(search, () => searchAndCount().catch(showError), repetition);

  function update(changes: Partial<Found>): void {
    if (stop.aborted) return;
    setFound((known) => {
      const before = known?.search === search ? known : NOTHING;
      return { ...before, search, ...changes };
    });
  }

  function showError(error: unknown): void {
    update({ error });
  }

  async function loadHits(known: Found): Promise<void> {
    const page = await fetchHits(search, known.next);
    update({
      hits: [...known.hits, ...page.hits],
      sessions: [...page.sessions, ...known.sessions],
      next: page.next,
      ...(page.pendingSessions !== undefined && { pendingSessions: page.pendingSessions }),
      error: undefined,
    });
  }

  async function count(known: HitCounts | undefined): Promise<void> {
    let counts = known;
    for (let parts = 0; parts < MAX_COUNT_PARTS && !stop.aborted; parts += 1) {
      const input = { ...toApiQuery(search, now.peek()), before: counts?.next };
      const part = await api.call('GET /api/find/counts', input);
      counts = counts === undefined ? part : addCounts(counts, part);
      update({ counts });
      if (counts.next === undefined) return;
    }
  }

  // The results of the previous search are still shown while this one loads. They must not be
  // continued.
  const current = found?.search === search ? found : NOTHING;
  const loadOlder = (): void => void loadHits(current).catch(showError);
  const countOlder = (): void => void count(current.counts).catch(showError);
  return { found, loadOlder, countOlder, retry: rerun };
}

function addCounts(sum: HitCounts, part: HitCounts): HitCounts {
  const by = { ...sum.by };
  for (const group of Object.keys(by) as (keyof HitCounts['by'])[]) {
    by[group] = addTallies(by[group], part.by[group]);
  }
  const sessions = { ...sum.sessions, ...part.sessions };
  return { ...part, hits: sum.hits + part.hits, sessions, by };
}

function addTallies(a: Tally, b: Tally): Tally {
  // A tool can have any name, also `constructor`.
  const sum = new Map(Object.entries(a));
  for (const [key, count] of Object.entries(b)) sum.set(key, (sum.get(key) ?? 0) + count);
  return Object.fromEntries(sum);
}

function fetchHits(search: string, before: number | undefined): Promise<Hits> {
  return api.call('GET /api/find', { ...toApiQuery(search, now.peek()), limit: PAGE_HITS, before });
}

/**
 * Saves the hits as a file of JSON lines. If there are too many, it saves the latest ones, and
 * rejects with ApiError `too-many` to say so.
 */
export async function saveHits(search: string): Promise<void> {
  const lines: string[] = [];
  let before: number | undefined;
  do {
    const { hits, next } = await fetchHits(search, before);
    lines.push(...hits.map((hit) => `${JSON.stringify(hit)}\n`));
    before = next;
  } while (before !== undefined && lines.length < MAX_SAVED);

  download('found.jsonl', 'application/x-ndjson', lines);
  if (before === undefined) return;
  // No request has failed, but the page shows the message of an error only if it has a status.
  throw new ApiError(
    'too-many',
    `the file has only the latest ${formatCount(lines.length, 'result')}. Narrow the time to save older ones`,
    { status: 413 },
  );
}
