// Finds the Events whose files another program has taken away, as `gzip` does. Nothing about that
// is written down, so the log is whole again once the files are back.
import { readdirSync, statSync } from 'node:fs';

import type { LogOffset } from '@aepkit/hub';
import { formatCount, ignoreErrors } from '@aepkit/utils';

import type { Segment } from './segment.js';

/** Every resume asks for the holes, so a folder with more files is only listed once a second. */
const MAX_QUICK_FILES = 100;
const LIST_INTERVAL_MS = 1000;

/** The offsets in `(after, end]` are missing. */
interface Hole {
  readonly after: LogOffset;
  readonly end: LogOffset;
  /** No file comes before it, so the log just starts later, as it does after retention. */
  readonly isLeading: boolean;
  readonly message: string;
}

interface Folder {
  readonly folder: string;
  /** Oldest first. */
  readonly files: readonly Segment[];
}

export class Holes {
  readonly #log: Folder;
  readonly #warn: (message: string) => void;
  #holes: readonly Hole[] = [];
  #listedAt = -Infinity;

  constructor(log: Folder, warn: (message: string) => void) {
    this.#log = log;
    this.#warn = warn;
  }

  /** Looks at the folder, and warns of each new hole. */
  update(): void {
    const { folder, files } = this.#log;
    const now = performance.now();
    if (files.length > MAX_QUICK_FILES && now - this.#listedAt < LIST_INTERVAL_MS) return;
    this.#listedAt = now;
    // Synchronous, so that retention can't delete a file in between.
    const names = new Set(ignoreErrors(() => readdirSync(folder)));
    for (const file of files) {
      if (file.isMissing || !names.has(file.name)) file.isMissing = !isInPlace(file);
    }
    const known = new Set(this.#holes.map(({ end }) => end));
    this.#holes = findHoles(files);
    for (const { end, message } of this.#holes) if (!known.has(end)) this.#warn(message);
  }

  /** Returns the last offset of the first hole that ends after an offset. */
  findEnd(offset: LogOffset): LogOffset | undefined {
    return this.#holes.find(({ end }) => end > offset)?.end;
  }

  /** Whether any offset in `(after, upTo]` is missing. */
  overlaps(after: LogOffset, upTo: LogOffset): boolean {
    return this.#holes.some((hole) => hole.end > after && hole.after < upTo);
  }

  /** Implements `EventLog.hasHole`. */
  hasInner(after: LogOffset): boolean {
    return this.#holes.some(({ end, isLeading }) => end > after && !isLeading);
  }
}

/** A listing can miss a file that an erasure is replacing, or have one that's half unpacked. */
function isInPlace({ path, bytes, isMissing }: Segment): boolean {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats !== undefined && (!isMissing || stats.size >= bytes);
  } catch {
    return !isMissing;
  }
}

function findHoles(files: readonly Segment[]): Hole[] {
  const holes: Hole[] = [];
  let previous: Segment | undefined;
  let isLeading = true;
  for (const file of files) {
    if (file.blocks.length === 0) continue;
    const { start, end } = file;
    if (previous !== undefined && isFileBetween(previous, file)) {
      const message = `Events are missing between ${previous.path} and ${file.name}, so consumers are told of a gap. If you've moved or compressed a file, put it back and restart`;
      holes.push({ after: previous.end, end: start, isLeading, message });
    }
    if (file.isMissing && end > start) {
      const message = `${file.path} is missing, with ${formatCount(file.eventCount, 'Event')}, so consumers are told of a gap. If you've moved or compressed it, put it back`;
      holes.push({ after: start, end, isLeading, message });
    }
    isLeading &&= file.isMissing;
    previous = file;
  }
  return holes;
}

/** Damage also makes the offsets jump, and so does a loss that a full disk had no room for. */
function isFileBetween(previous: Segment, next: Segment): boolean {
  const jump = next.start - previous.end;
  if (jump <= 0) return false;
  if (next.number > previous.number + 1) return true;
  return jump > 1 && !previous.isTorn && !next.isDamaged;
}
