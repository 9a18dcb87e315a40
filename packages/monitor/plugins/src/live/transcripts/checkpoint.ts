// Most changed transcripts have only grown. A checkpoint marks the lines that are already stored.
import { crc32 } from 'node:zlib';

import type { Ceilings } from '@aepkit/adapters/kit';
import { type Transcript, transcriptLines } from '@aepkit/agents/transcripts';

/** Bump this when readers extract more from the same files, so that every file is read again. */
export const READER_VERSION = 7;

/** Identifies the first lines of a transcript. */
export interface Checkpoint {
  readonly lines: number;
  /** A CRC-32 of those lines, and of everything else that affects their Events. */
  readonly checksum: number;
}

export function createCheckpoint(levels: Ceilings): Checkpoint {
  return { lines: 0, checksum: crc32(JSON.stringify([READER_VERSION, levels])) };
}

export function advanceCheckpoint({ lines, checksum }: Checkpoint, line: string): Checkpoint {
  return { lines: lines + 1, checksum: crc32(line, checksum) };
}

/**
 * Returns whether a transcript still begins with a checkpoint's lines, and the capture levels
 * haven't changed. Returns false if those lines can't be read.
 */
export async function matchesCheckpoint(
  file: Transcript,
  levels: Ceilings,
  expected: Checkpoint,
): Promise<boolean> {
  let actual = createCheckpoint(levels);
  try {
    for await (const { lines, unfinished } of transcriptLines(file)) {
      for (const line of unfinished === undefined ? lines : [unfinished]) {
        actual = advanceCheckpoint(actual, line);
        if (actual.lines === expected.lines) return actual.checksum === expected.checksum;
      }
    }
  } catch {
    // The import will hit the same error, and store whatever precedes it.
  }
  return false;
}
