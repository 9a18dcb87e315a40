/** Yields items in lists. A list is complete when the sizes of its items reach `batchSize`. */
export async function* inBatches<T>(
  items: AsyncIterable<T>,
  batchSize: number,
  measure: (item: T) => number = () => 1,
): AsyncGenerator<T[]> {
  const batch: T[] = [];
  let size = 0;
  for await (const item of items) {
    batch.push(item);
    size += measure(item);
    if (size < batchSize) continue;
    yield batch.splice(0);
    size = 0;
  }
  if (batch.length > 0) yield batch;
}
