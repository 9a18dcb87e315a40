// Tails the monitor's log. The shared change stream signals when the log has grown, so this view
// doesn't need to poll or open its own connection.
import { type AepEvent, dedupeKey } from '@aepkit/envelope';
import { useMemo } from 'preact/hooks';

import { deletions, sessions } from '../../data/live.js';
import { useResource } from '../../data/load.js';
import { api } from '../../data/source.js';
import { formatNumber } from '../../lib/format.js';
import { useHeld } from '../../lib/hooks.js';
import { keepsSessionsWhole } from './filter.js';
import { Checker, type Finding } from './findings.js';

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
  readonly findings: readonly Finding[];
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
  /** Has seen every Event since the last skip. */
  readonly checker: Checker;
}

/** Returns the latest Events that pass a filter. */
export function useFeed(filter: string | undefined, { isPaused = false } = {}) {
  const key = `${deletions.value} ${filter ?? ''}`;
  const cache = useMemo((): { key: string; feed?: Feed } => ({ key }), [key]);
  const load = async (): Promise<Feed> => {
    const feed = await (cache.feed ? readNew(cache.feed, filter) : readLatest(key, filter));
    cache.feed = feed;
    return withPendingFindings(feed);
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
  const checker = new Checker(keepsSessionsWhole(filter));
  const feed = { key, entries: [], through, hasOlder: start > 0, checker };
  return addEvents(feed, lines, filter);
}

async function readNew(feed: Feed, filter: string | undefined): Promise<Feed> {
  const { lines, through, next } = await readPage(filter, feed.through);
  if (through === feed.through) return feed;
  if (next === undefined) return addEvents({ ...feed, through }, lines, filter);

  // After a long pause or in a flood, catching up matters more than seeing everything.
  const start = Math.max(next, through - INITIAL_ENTRIES);
  // Finish reading first: after a failure, the checker would get the same Events again.
  const latest = await readRange(filter, start, through);
  let updated = addEvents({ ...feed, through }, lines, filter);
  if (start > next) {
    const gap = `Skipped ${formatNumber(start - next)} Events to catch up`;
    const entries = [{ key: nextKey(updated.entries), gap }, ...updated.entries];
    updated = { ...updated, entries, checker: new Checker(keepsSessionsWhole(filter)) };
  }
  return addEvents(updated, latest, filter);
}

function nextKey(entries: readonly Entry[]): number {
  return (entries[0]?.key ?? 0) + 1;
}

function addEvents(feed: Feed, lines: readonly string[], filter: string | undefined): Feed {
  const isCut = lines.length > MAX_ENTRIES;
  const checker = isCut ? new Checker(keepsSessionsWhole(filter)) : feed.checker;
  const firstKey = nextKey(feed.entries);
  const added = lines.slice(-MAX_ENTRIES).map((json, index) => {
    const event = JSON.parse(json) as AepEvent;
    return { key: firstKey + index, event, json, findings: checker.push(event) };
  });
  const entries = [...added.reverse(), ...feed.entries].slice(0, MAX_ENTRIES);
  return { ...feed, entries, checker, hasOlder: feed.hasOlder || entries.length >= MAX_ENTRIES };
}

function withPendingFindings(feed: Feed): Feed {
  const pending = feed.checker.pending();
  const entries = feed.entries.map((entry) => {
    if ('gap' in entry) return entry;
    const findings = pending.get(dedupeKey(entry.event));
    return findings ? { ...entry, findings: [...entry.findings, ...findings] } : entry;
  });
  return { ...feed, entries };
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
