import { lstatSync, type Stats } from 'node:fs';

import type { TranscriptFormat, TranscriptReader, TranscriptStep } from '@aepkit/adapters/kit';
import { readTranscript } from '@aepkit/agents/transcripts';
import { ignoreErrors } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

/** A read position in a transcript. */
export class Cursor {
  readonly path: string;
  reader: TranscriptReader;
  readonly #format: TranscriptFormat;
  #offset = 0;
  /** Recognized lines minus unrecognized ones. */
  #balance = 0;
  /** The file's stats when it was last read to the end. */
  #stats: Stats | undefined;

  constructor(format: TranscriptFormat, path: string) {
    this.#format = format;
    this.path = path;
    this.reader = format.createReader(path);
  }

  /** False if the reader doesn't recognize most of the lines, or has met an unknown status. */
  get isRecognized(): boolean {
    return this.#balance >= 0 && (this.reader.unknownValues ?? 0) === 0;
  }

  /** Returns the file's stats if it has changed. Resets the reader if the file is gone. */
  findChange(): Stats | undefined {
    const stats = ignoreErrors(() => lstatSync(this.path, { throwIfNoEntry: false }));
    if (stats?.isFile() !== true) {
      if (this.#stats !== undefined) this.#rewind();
      return undefined;
    }
    const isSame = stats.size === this.#stats?.size && stats.mtimeMs === this.#stats.mtimeMs;
    return isSame ? undefined : stats;
  }

  /**
   * Yields the new steps in batches. If the caller stops early, the next call starts over from the
   * first line.
   * @param stats from {@link findChange}
   */
  async *readSteps(stats: Stats): AsyncGenerator<readonly TranscriptStep[]> {
    // Only JSONL files are appended to, and even they can be rewritten.
    const hasGrown =
      this.path.endsWith('.jsonl') &&
      stats.ino === this.#stats?.ino &&
      stats.size > this.#stats.size;
    if (!hasGrown) this.#rewind();
    this.#stats = undefined;

    const slices = new Slices();
    for await (const { lines, end } of readTranscript(this.path, this.#offset)) {
      const steps: TranscriptStep[] = [];
      for (const line of lines) {
        await slices.next();
        const lineSteps = this.reader.read(line);
        this.#balance += lineSteps === undefined ? -1 : 1;
        steps.push(...(lineSteps ?? []));
      }
      this.#offset = end;
      yield steps;
    }
    this.#stats = stats;
  }

  #rewind(): void {
    this.reader = this.#format.createReader(this.path);
    this.#offset = 0;
    this.#balance = 0;
    this.#stats = undefined;
  }
}
