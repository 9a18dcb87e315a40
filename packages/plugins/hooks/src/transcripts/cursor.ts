import type { TranscriptReader, TranscriptStep } from '@aepkit/adapter-kit';
import { readTranscript } from '@aepkit/agents/transcripts';
import { Slices } from '@aepkit/utils/slices';

/** A transcript, as far as it was read. */
export interface Cursor {
  readonly reader: TranscriptReader;
  offset: number;
}

/**
 * Yields the steps in the lines that a transcript has after a cursor, a few at a time, and moves
 * the cursor.
 */
export async function* readNewSteps(
  path: string,
  cursor: Cursor,
): AsyncGenerator<readonly TranscriptStep[]> {
  const slices = new Slices();
  for await (const { lines, end } of readTranscript(path, cursor.offset)) {
    const steps: TranscriptStep[] = [];
    for (const line of lines) {
      await slices.next();
      steps.push(...(cursor.reader.read(line) ?? []));
    }
    cursor.offset = end;
    yield steps;
  }
}
