import { delay, systemTimers } from '@aepkit/utils';

/** How long a batch waits to fill up after its first item. */
const LINGER_MS = 20;

/**
 * Groups items into batches, flushing when their total size reaches `batchSize` or the source
 * pauses. If the source throws, the partial batch is yielded before the error.
 */
export async function* inBatches<T>(
  items: AsyncIterable<T>,
  batchSize: number,
  measure: (item: T) => number = () => 1,
): AsyncGenerator<T[]> {
  const source = items[Symbol.asyncIterator]();
  /** A pending read, carried over to the next batch. */
  let pendingRead: Promise<IteratorResult<T>> | undefined;

  /** Returns false once the source is exhausted. */
  async function fill(batch: T[]): Promise<boolean> {
    let lingerTimeout: Promise<undefined> | undefined;
    for (let size = 0; size < batchSize;) {
      pendingRead ??= source.next();
      const next = await (lingerTimeout === undefined
        ? pendingRead
        : Promise.race([pendingRead, lingerTimeout]));
      if (next === undefined) break;
      pendingRead = undefined;
      if (next.done === true) return false;
      batch.push(next.value);
      size += measure(next.value);
      lingerTimeout ??= delay(systemTimers, LINGER_MS).then(() => undefined);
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
    const cleanup = source.return?.();
    // `return` queues behind a pending read, so awaiting it could hang.
    if (pendingRead === undefined) await cleanup;
  }
}
