import { CodedError } from '@aepkit/utils';

/**
 * An error from a file log. Its `code` is one of:
 *
 * - `locked`: another process has the folder open.
 * - `older-format`: the folder has a file from before the first release. Nothing was changed.
 * - `damaged`: a line other than a file's last one is unreadable, or a write didn't arrive intact.
 * - `oversize`: a file is too large for the limits, and couldn't be split. It's kept for longer.
 * - `closed`: the log has been closed.
 */
export class FileLogError extends CodedError<
  'locked' | 'older-format' | 'damaged' | 'oversize' | 'closed'
> {
  override readonly name = 'FileLogError';
}
