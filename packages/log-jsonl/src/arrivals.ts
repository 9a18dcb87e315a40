// Dates an offset by the marker of its batch. Every scrape of the metrics asks about every named
// consumer, and those that are away keep asking about the same blocks.
import type { LogOffset } from '@aepkit/hub';
import { BoundedMap } from '@aepkit/utils';

import type { Block } from './segment.js';
import type { Segments } from './segments.js';

const MAX_CACHED_BLOCKS = 2048;
const PRECISION_MS = 1000;

/** Consecutive Events that arrived at about the same time. */
interface Run {
  readonly time: number;
  end: LogOffset;
}

/** Implements `EventLog.findTime`. */
export function timeFinder(segments: Segments): (offset: LogOffset) => Promise<number | undefined> {
  const cache = new BoundedMap<{ readonly end: LogOffset; readonly runs: Promise<Run[]> }>(
    MAX_CACHED_BLOCKS,
  );

  function runsOf(block: Block): Promise<Run[]> {
    const key = String(block.after);
    const cached = cache.touch(key);
    if (cached?.end === block.end) return cached.runs;
    const runs = readRuns(segments, block);
    cache.set(key, { end: block.end, runs });
    runs.catch(() => cache.delete(key));
    return runs;
  }

  return async (offset) => {
    for (let block = segments.findBlock(offset); block !== undefined;) {
      const { end } = block;
      const run = (await runsOf(block)).find((each) => each.end > offset);
      if (run !== undefined) return run.time;
      block = segments.findBlock(end);
    }
    return undefined;
  };
}

async function readRuns(segments: Segments, block: Block): Promise<Run[]> {
  const runs: Run[] = [];
  for (const batch of await segments.readBatches(block)) {
    if (batch.end === batch.after) continue;
    const time = batch.time || block.segment.newestAt;
    const last = runs.at(-1);
    if (last !== undefined && Math.abs(time - last.time) < PRECISION_MS) last.end = batch.end;
    else runs.push({ time, end: batch.end });
  }
  return runs;
}
