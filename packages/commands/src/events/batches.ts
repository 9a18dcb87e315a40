import { delay, systemTimers } from '@aepkit/utils';

/** Longest time that the first item of a list waits for more, in milliseconds. */
const LINGER_MS = 20;

/**
 * Yields items in batches. A batch ends when its total size reaches `batchSize`, or when the source
 * pauses, as a pipe does. If the source throws, the items before the error come first.
 */
export async function* inBatches<T>(
  items: AsyncIterable<T>,
  batchSize: number,
  measure: (item: T) => number = () => 1,
): AsyncGenerator<T[]> {
  const source = items[Symbol.asyncIterator]();
  /** A read that was still waiting when its list was complete. */
  let waiting: Promise<IteratorResult<T>> | undefined;

  /** Fills a list. Returns false if the source has ended. */
  async function fill(batch: T[]): Promise<boolean> {
    let lingered: Promise<undefined> | undefined;
    for (let size = 0; size < batchSize;) {
      waiting ??= source.next();
      const next = await (lingered === undefined ? waiting : Promise.race([waiting, lingered]));
      if (next === undefined) break;
      waiting = undefined;
      if (next.done === true) return false;
      batch.push(next.value);
      size += measure(next.value);
      lingered ??= delay(systemTimers, LINGER_MS).then(() => undefined);
    }
    return true;
  }

  try {
    for (let hasMore = true; hasMore;) {
      const batch: T[] = [];
      try {
        hasMore = await fill(batch);
      } finally {
        if (batch.length > 0) yield batch;
      }
    }
  } finally {
    const ended = source.return?.();
    // A source that waits for input ends only after that input.
    if (waiting === undefined) await ended;
  }
}
