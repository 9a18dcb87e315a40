import { CodedError } from '@aepkit/utils';

/**
 * - `locked`: another process has the folder open.
 * - `damaged`: a file has an unreadable line that isn't its last. The line is skipped.
 * - `closed`: the log was closed.
 */
export class FileLogError extends CodedError<'locked' | 'damaged' | 'closed'> {
  override readonly name = 'FileLogError';
}
