import { evictedError, LogError } from '@aepkit/hub/durable';
import { ReplayEvictedError } from '@aepkit/replay-buffer';
import { errorMessage, own, ownString } from '@aepkit/utils';
import { isDiskFull } from '@aepkit/utils/files';

/** Wraps an error from the file system or the buffer, and returns any other as it is. */
export function toLogError(error: unknown): unknown {
  if (error instanceof ReplayEvictedError) return evictedError();
  if (ownString(error, 'syscall') === undefined) return error;
  return new LogError('unavailable', errorMessage(error), { cause: error });
}

/** The hub passes `advice` on to senders, who shouldn't learn the path. */
export function writeError(error: unknown): LogError {
  const isFull = isDiskFull(own(error, 'cause') ?? error);
  return new LogError('unavailable', errorMessage(error), {
    cause: error,
    advice: isFull
      ? 'the disk is full. Free some space, or keep fewer Events'
      : "its files can't be written",
  });
}

export function rethrow(error: unknown): never {
  throw toLogError(error);
}
