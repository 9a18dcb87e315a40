// Tails the collector's log. The shared change stream signals when the log has grown, so this view
// doesn't need to poll or open its own connection.
import type { AepEvent } from '@aepkit/envelope';
import { useMemo } from 'preact/hooks';

import { deletions, sessions } from '../../data/live.js';
import { useResource } from '../../data/load.js';
import { api } from '../../data/source.js';
import { formatNumber } from '../../lib/format.js';
import { useHeld } from '../../lib/hooks.js';

const MAX_ENTRIES = 1000;
/** The initial load looks for this many matches among the last {@link MAX_SEARCHED} Events. */
const INITIAL_ENTRIES = 200;
const MAX_SEARCHED = 100_000;
const UPDATE_MS = 250;

interface EventEntry {
  /** Increases in log order. */
  readonly key: number;
  readonly event: AepEvent;
  readonly json: string;
}

export type Entry = EventEntry | { readonly key: number; readonly gap: string };

export interface Feed {
  readonly key: string;
  /** Newest first. */
  readonly entries: readonly Entry[];
  /** The offset up to which the log has been read. */
  readonly through: number;
  /** Whether the log has Events older than those that were searched or kept. */
  readonly hasOlder: boolean;
}

/** Returns the latest Events that pass a filter. */
export function useFeed(filter: string | undefined, { isPaused = false } = {}) {
  const key = `${deletions.value} ${filter ?? ''}`;
  const cache = useMemo((): { key: string; feed?: Feed } => ({ key }), [key]);
  const load = async (): Promise<Feed> => {
    const feed = await (cache.feed ? readNew(cache.feed, filter) : readLatest(key, filter));
    cache.feed = feed;
    return feed;
  };
  // Every stream message replaces this map, even if no session has changed.
  const revision = useHeld(sessions.value, isPaused);
  return useResource(key, load, { revision, throttleMs: UPDATE_MS });
}

async function readPage(filter: string | undefined, after: number, through?: number) {
  const response = await api.send('GET /api/export', { filter, after, through });
  const next = response.headers.get('aep-next');
  return {
    lines: (await response.text()).split('\n').filter((line) => line !== ''),
    through: Number(response.headers.get('aep-through')),
    next: next === null ? undefined : Number(next),
  };
}

async function readRange(filter: string | undefined, after: number, through: number) {
  let lines: string[] = [];
  for (let next: number | undefined = after; next !== undefined;) {
    const page = await readPage(filter, next, through);
    lines = [...lines, ...page.lines].slice(-MAX_ENTRIES);
    next = page.next;
  }
  return lines;
}

/** Reads backward in growing steps, since a filter may match few Events. */
async function readLatest(key: string, filter: string | undefined): Promise<Feed> {
  const { through } = await readPage(undefined, Number.MAX_SAFE_INTEGER);
  const minOffset = Math.max(0, through - MAX_SEARCHED);
  let lines: string[] = [];
  let start = through;
  for (let step = INITIAL_ENTRIES; start > minOffset && lines.length < INITIAL_ENTRIES; step *= 4) {
    const end = start;
    start = Math.max(minOffset, end - step);
    lines = [...(await readRange(filter, start, end)), ...lines];
  }
  return { key, entries: addEntries([], lines), through, hasOlder: start > 0 };
}

async function readNew(feed: Feed, filter: string | undefined): Promise<Feed> {
  const { lines, through, next } = await readPage(filter, feed.through);
  if (through === feed.through) return feed;
  let entries = addEntries(feed.entries, lines);
  if (next !== undefined) {
    // After a long pause or in a flood, catching up matters more than seeing everything.
    const start = Math.max(next, through - INITIAL_ENTRIES);
    const gap = `Skipped ${formatNumber(start - next)} Events to catch up`;
    if (start > next) entries = [{ key: nextKey(entries), gap }, ...entries];
    entries = addEntries(entries, await readRange(filter, start, through));
  }
  return { ...feed, entries, through, hasOlder: feed.hasOlder || entries.length >= MAX_ENTRIES };
}

function nextKey(entries: readonly Entry[]): number {
  return (entries[0]?.key ?? 0) + 1;
}

function addEntries(entries: readonly Entry[], lines: readonly string[]): Entry[] {
  const firstKey = nextKey(entries);
  const newEntries = lines
    .slice(-MAX_ENTRIES)
    .map((json, index) => ({ key: firstKey + index, event: JSON.parse(json) as AepEvent, json }));
  return [...newEntries.reverse(), ...entries].slice(0, MAX_ENTRIES);
}

/**
 * Adds a gap below each Event whose predecessor is missing. Within one epoch of a session, `seq`
 * has no holes (AEP-0001). An Event that arrives late closes its gap.
 */
export function withGaps(entries: readonly Entry[]): Entry[] {
  // Only check the Events since the last skip, because skipped ones aren't really missing.
  const skipIndex = entries.findIndex((entry) => 'gap' in entry);
  const recentEvents = entries
    .slice(0, skipIndex < 0 ? undefined : skipIndex)
    .filter((entry) => 'event' in entry);
  const sequences = Map.groupBy(
    recentEvents.filter(({ event }) => event.seq !== undefined),
    ({ event }) => JSON.stringify([event.source, event.session, event.epoch]),
  );

  const gaps = new Map<Entry, Entry>();
  for (const sequence of sequences.values()) {
    sequence.sort((a, b) => Number(a.event.seq) - Number(b.event.seq));
    for (const [index, entry] of sequence.slice(1).entries()) {
      const from = Number(sequence[index]?.event.seq) + 1;
      const to = Number(entry.event.seq) - 1;
      const range = from === to ? from : `${from} to ${to}`;
      const gap = `Missing seq ${range} of session ${entry.event.session ?? ''}`;
      if (to >= from) gaps.set(entry, { key: -entry.key, gap });
    }
  }
  return entries.flatMap((entry) => [entry, gaps.get(entry) ?? []].flat());
}
