import type { JsonObject } from '@aepkit/envelope';
import { isCount, isObject } from '@aepkit/utils';

/** Position in a followed file, as plain JSON. Pass it as `from` to resume there (AEP-0003 §7). */
export interface JsonlPosition {
  /** The file's device and inode. */
  readonly file: string;
  /** Byte offset after the last complete line that the caller received. */
  readonly offset: number;
  /** Number of the line that starts at `offset`. */
  readonly line: number;
  /**
   * Digest of the bytes before `offset`, or at 0, of the file's creation time. Detects truncated
   * files and reused inodes.
   */
  readonly check: string;
  /** Rotated files that were last modified by this time, in Unix milliseconds, are behind it. */
  readonly rotatedMs?: number;
  /** Positions in rotated files that may still receive late lines. */
  readonly late?: readonly JsonlPosition[];
}

/**
 * Returns whether a value is a {@link JsonlPosition}. Only the outer position can have late ones,
 * so the check does not recurse.
 */
export function isJsonlPosition(value: unknown): value is JsonlPosition {
  if (!isFilePosition(value)) return false;
  const { late = [], rotatedMs = 0 } = value;
  return (
    typeof rotatedMs === 'number' &&
    Array.isArray(late) &&
    late.every((position) => isFilePosition(position) && position.late === undefined)
  );
}

function isFilePosition(value: unknown): value is JsonObject {
  if (!isObject(value)) return false;
  const { file, offset, line, check } = value;
  return (
    typeof file === 'string' &&
    typeof check === 'string' &&
    isCount(offset) &&
    isCount(line) &&
    line > 0
  );
}
