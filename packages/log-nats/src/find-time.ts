import type { EventLog, LogOffset } from '@aepkit/hub';
import { BoundedMap, serial } from '@aepkit/utils';

import type { Entry } from './entries.js';
import { SLOTS, timeOfTag, toRows } from './format.js';
import type { Reader } from './reader.js';

const MAX_SEARCHES = 4096;

/** How far the search for the first Event after an offset has come. */
interface Search {
  /** The message that has that Event, or else the next one to read. */
  readonly seq: number;
  readonly time?: number;
}

/**
 * Implements `EventLog.findTime`. The same offsets are asked for on every scrape, and a large
 * commit or days of heartbeats can follow one, so each search continues where the last one ended.
 */
export function createFindTime(reader: Reader): NonNullable<EventLog['findTime']> {
  const inTurn = serial();
  let searches = new BoundedMap<Search>(MAX_SEARCHES);
  reader.resetListeners.add(() => {
    searches = new BoundedMap(MAX_SEARCHES);
  });

  async function findTime(offset: LogOffset): Promise<number | undefined> {
    // A search that overlaps with a reset mustn't leave its result for later ones.
    const searched = searches;
    const key = String(offset);
    const search = await advance(reader, offset, searched.get(key));
    searched.set(key, search);
    return search.time;
  }

  return async (offset) => {
    await reader.sync();
    // Consumers that are at the same offset then share one search.
    return await inTurn(() => findTime(offset));
  };
}

async function advance(
  { stream, entries, view }: Reader,
  offset: LogOffset,
  last: Search = { seq: Math.floor(offset / SLOTS) + 1 },
): Promise<Search> {
  if (last.time !== undefined && last.seq >= stream.first) return last;
  let seq = Math.max(last.seq, stream.first);
  for await (const entry of entries.read(seq, view.seq)) {
    if (hasEventAfter(entry, offset)) return { seq, time: timeOfTag(entry.tag) };
    seq += 1;
  }
  return { seq };
}

function hasEventAfter({ seq, type, commit }: Entry, offset: LogOffset): boolean {
  if (type !== 'commit' || commit === undefined) return false;
  return toRows(seq, commit).some((row) => row.admission === 'admitted' && row.offset > offset);
}
