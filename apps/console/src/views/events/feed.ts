// Follows the collector's log. It polls, since browsers allow few streams to one address.
import type { AepEvent } from '@aepkit/envelope';
import { useMemo } from 'preact/hooks';

import { now } from '../../data/live.js';
import { useResource } from '../../data/load.js';
import { api } from '../../data/source.js';

/** The list keeps this many entries, and one poll reads at most this far back in the log. */
export const MAX_ENTRIES = 1000;

/** An Event, or a gap. Keys grow with time. */
export type Entry = { readonly key: number } & (
  { readonly event: AepEvent; readonly json: string } | { readonly gap: string }
);

interface Feed {
  readonly filter: string | undefined;
  /** The latest first. */
  entries: readonly Entry[];
  /** The offset up to which the log has been read. */
  after?: number;
}

/** Returns the latest Events that pass a filter, the latest first. */
export function useFeed(filter: string | undefined, isPaused: boolean) {
  const feed = useMemo((): Feed => ({ filter, entries: [] }), [filter]);
  return useResource(filter ?? '', () => poll(feed), { revision: isPaused || now.value });
}

async function poll(feed: Feed): Promise<readonly Entry[]> {
  const head = await api.send('GET /api/export', { after: Number.MAX_SAFE_INTEGER });
  await head.text();
  const through = Number(head.headers.get('aep-through'));
  if (through === feed.after) return feed.entries;

  const start = Math.max(feed.after ?? 0, through - MAX_ENTRIES);
  const entries = feed.entries.toReversed();
  const nextKey = (): number => (entries.at(-1)?.key ?? 0) + 1;
  if (feed.after !== undefined && start > feed.after) {
    entries.push({ key: nextKey(), gap: 'Skipped ahead to the latest Events' });
  }
  for (const json of await readLines(feed.filter, start, through)) {
    const event = JSON.parse(json) as AepEvent;
    // A filter leaves holes on purpose.
    const gap = feed.filter === undefined ? findGap(entries, event) : undefined;
    if (gap !== undefined) entries.push({ key: nextKey(), gap });
    entries.push({ key: nextKey(), event, json });
  }
  Object.assign(feed, { after: through, entries: entries.slice(-MAX_ENTRIES).reverse() });
  return feed.entries;
}

async function readLines(
  filter: string | undefined,
  after: number,
  through: number,
): Promise<string[]> {
  const response = await api.send('GET /api/export', { filter, after, through });
  const lines = (await response.text()).split('\n').filter((line) => line !== '');
  const next = response.headers.get('aep-next');
  return next === null ? lines : [...lines, ...(await readLines(filter, Number(next), through))];
}

/** Within one epoch of a session, `seq` has no holes (AEP-0001). */
function findGap(entries: readonly Entry[], event: AepEvent): string | undefined {
  const { source, session, epoch, seq } = event;
  const previous = entries.findLast(
    (each) => 'event' in each && each.event.source === source && each.event.session === session,
  );
  if (!previous || !('event' in previous) || previous.event.epoch !== epoch) return undefined;
  const from = Number(previous.event.seq) + 1;
  const to = Number(seq) - 1;
  if (!(to >= from)) return undefined;
  return `Missing seq ${from === to ? from : `${from} to ${to}`} of session ${session ?? ''}`;
}
