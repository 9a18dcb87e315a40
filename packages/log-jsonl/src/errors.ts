import { evictedError, LogError } from '@aepkit/hub/durable';
import { ReplayEvictedError } from '@aepkit/replay-buffer';
import { errorMessage, ownString } from '@aepkit/utils';

/** Wraps an error from the file system or the buffer, and returns any other as it is. */
export function toLogError(error: unknown): unknown {
  if (error instanceof ReplayEvictedError) return evictedError();
  if (ownString(error, 'syscall') === undefined) return error;
  return new LogError('unavailable', errorMessage(error), { cause: error });
}

export function rethrow(error: unknown): never {
  throw toLogError(error);
}
