import { LogError } from '@aepkit/hub/durable';
import { errorMessage, ownString } from '@aepkit/utils';
import { isDiskFull } from '@aepkit/utils/files';

/** Wraps an error from the file system, and returns any other as it is. */
export function toLogError(error: unknown): unknown {
  if (ownString(error, 'syscall') === undefined) return error;
  return new LogError('unavailable', errorMessage(error), { cause: error });
}

/** The hub passes `advice` on to senders, who shouldn't learn the path. */
export function writeError(error: unknown): LogError {
  const isFull = isDiskFull(error);
  return new LogError('unavailable', errorMessage(error), {
    cause: error,
    advice: isFull
      ? 'the disk is full. Free some space, or keep fewer Events'
      : "its files can't be written",
  });
}

export function closedError(): LogError {
  return new LogError('closed', 'the log is closed');
}

export function rethrow(error: unknown): never {
  throw toLogError(error);
}
