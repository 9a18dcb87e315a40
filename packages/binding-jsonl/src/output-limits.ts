import { JsonlWriteError } from './errors.js';

export const OUTPUT_LIMITS = {
  /**
   * Maximum size of a line in bytes, without its line feed.
   * @defaultValue 1_048_576 (1 MiB)
   */
  maxLineBytes: 1_048_576,
  /**
   * Maximum number of bytes queued for writing.
   * @defaultValue 67_108_864 (64 MiB)
   */
  maxQueuedBytes: 67_108_864,
};

/** Throws `queue-full` unless `size` more bytes fit into a queue. */
export function checkCapacity(
  size: number,
  { queuedBytes, maxQueuedBytes }: { queuedBytes: number; maxQueuedBytes: number },
): void {
  // An empty queue accepts a call of any size, since its Events are already in memory.
  if (queuedBytes > 0 && queuedBytes + size > maxQueuedBytes) {
    throw new JsonlWriteError(
      'queue-full',
      `more than ${maxQueuedBytes} bytes are queued. Await earlier appends first`,
    );
  }
}
