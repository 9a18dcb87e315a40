// Most transcripts that change have only grown. A checkpoint shows which of their lines are stored.
import { crc32 } from 'node:zlib';

import type { Ceilings } from '@aepkit/adapter-kit';
import { type Transcript, transcriptLines } from '@aepkit/agents/transcripts';

/** Raise this when readers find more in the same files. All files then count as new. */
export const READER_VERSION = 5;

/** The first lines of a transcript. */
export interface Checkpoint {
  /** Their number. */
  readonly lines: number;
  /** CRC-32 of their text, and of all else that decides which Events they give. */
  readonly checksum: number;
}

/** Returns the checkpoint before the first line. */
export function createCheckpoint(levels: Ceilings): Checkpoint {
  return { lines: 0, checksum: crc32(JSON.stringify([READER_VERSION, levels])) };
}

/** Returns the checkpoint after one more line. */
export function advanceCheckpoint({ lines, checksum }: Checkpoint, line: string): Checkpoint {
  return { lines: lines + 1, checksum: crc32(line, checksum) };
}

/**
 * Returns whether a transcript still begins with the lines of a checkpoint, and these were read at
 * the same capture levels. False if it is unreadable before their end.
 */
export async function matchesCheckpoint(
  file: Transcript,
  levels: Ceilings,
  expected: Checkpoint,
): Promise<boolean> {
  let found = createCheckpoint(levels);
  try {
    for await (const { lines, unfinished } of transcriptLines(file)) {
      for (const line of unfinished === undefined ? lines : [unfinished]) {
        found = advanceCheckpoint(found, line);
        if (found.lines === expected.lines) return found.checksum === expected.checksum;
      }
    }
  } catch {
    // The reading that follows gets the same error, and stores what comes before it.
  }
  return false;
}
