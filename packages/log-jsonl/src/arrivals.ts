// Dates an offset by the marker of its batch. Every scrape of the metrics asks about every named
// consumer, and those that are away keep asking about the same blocks.
import type { LogOffset } from '@aepkit/hub';
import { BoundedMap } from '@aepkit/utils';

import type { Block } from './segment.js';
import type { Segments } from './segments.js';

const MAX_CACHED_BLOCKS = 2048;
const PRECISION_MS = 1000;

/** Consecutive batches that arrived at about the same time. */
interface Run {
  /** When the first one arrived. */
  readonly time: number;
  readonly hasEvents: boolean;
  newestAt: number;
  end: LogOffset;
}

interface Cached {
  readonly block: Block;
  readonly size: number;
  readonly runs: Promise<Run[]>;
}

export class Arrivals {
  readonly #segments: Segments;
  readonly #cache = new BoundedMap<Cached>(MAX_CACHED_BLOCKS);

  constructor(segments: Segments) {
    this.#segments = segments;
  }

  /** Implements `EventLog.findTime`. */
  async findTime(offset: LogOffset): Promise<number | undefined> {
    for (let block = this.#segments.findBlock(offset); block !== undefined;) {
      const { end } = block;
      const run = (await this.#runsOf(block)).find((each) => each.hasEvents && each.end > offset);
      if (run !== undefined) return run.time;
      block = this.#segments.findBlock(end);
    }
    return undefined;
  }

  /** Implements `EventLog.findOffset`. The clock may have been set back, so it can't bisect. */
  async findOffset(time: number): Promise<LogOffset> {
    const { files, start, end } = this.#segments;
    // A file without a batch only has its modification time, which a copy changes.
    const index = files.findIndex(({ blocks, newestAt }) => blocks.length > 0 && newestAt >= time);
    if (index < 0) return end;
    let offset = Math.max(files[index - 1]?.end ?? 0, start);
    for (const block of files[index]?.blocks ?? []) {
      const runs = await this.#runsOf(block);
      if (runs.length === 0) return offset;
      for (const run of runs) {
        if (run.newestAt >= time) return offset;
        offset = run.end;
      }
    }
    return offset;
  }

  #runsOf(block: Block): Promise<Run[]> {
    const key = `${block.segment.name} ${block.position}`;
    const cached = this.#cache.touch(key);
    if (cached?.block === block && cached.size === block.size) return cached.runs;
    const runs = readRuns(this.#segments, block);
    this.#cache.set(key, { block, size: block.size, runs });
    const forget = () => this.#cache.delete(key);
    // A file that's missing may come back.
    runs.then((found) => found.length === 0 && forget(), forget);
    return runs;
  }
}

async function readRuns(segments: Segments, block: Block): Promise<Run[]> {
  const runs: Run[] = [];
  if (block.segment.isMissing) return runs;
  for (const { after, end, time: written } of await segments.readBatches(block)) {
    const time = written || block.segment.newestAt;
    const hasEvents = end > after;
    const last = runs.at(-1);
    if (last?.hasEvents === hasEvents && Math.abs(time - last.time) < PRECISION_MS) {
      last.newestAt = Math.max(last.newestAt, time);
      last.end = end;
    } else {
      runs.push({ time, hasEvents, newestAt: time, end });
    }
  }
  return runs;
}
