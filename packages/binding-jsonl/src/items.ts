// What readers and followers yield.
import type { EnvelopeErrorCode, EventItem, InvalidItem } from '@aepkit/envelope';

/**
 * Why a line is not an Event: an error code of `@aepkit/envelope`, or `line-too-long` if it exceeds
 * `maxLineBytes`.
 */
export type JsonlInvalidCode = EnvelopeErrorCode | 'line-too-long';

/** Line number and byte range of an item. */
export interface JsonlLineRange {
  /** One-based line number. */
  readonly line: number;
  /** Byte offset of the first byte. */
  readonly start: number;
  /** Byte offset after the line feed. Reading can resume here (AEP-0003 §7). */
  readonly end: number;
}

/**
 * A parsed line, or a notice about the input. An `event` item has the parsed Event in `event` and
 * its original text in `json`.
 */
export type JsonlItem = JsonlLineRange &
  (
    | EventItem
    /** `path` is the JSON path of the problem. */
    | (InvalidItem<JsonlInvalidCode> & { readonly path: string })
    /**
     * The first line of an unsupported version. Later ones are only counted. `version` is
     * untrusted, and is truncated to 64 characters.
     */
    | { readonly type: 'skipped-version'; readonly version: string }
    /** A line that contains only whitespace. */
    | { readonly type: 'blank' }
    /**
     * The file starts with a byte-order mark, or its lines end in CR LF. The reader accepts both,
     * and reports each once.
     */
    | { readonly type: 'note'; readonly code: 'byte-order-mark' | 'crlf' }
    /** Bytes after the last line feed: an incomplete line. */
    | { readonly type: 'tail' }
  );

/** A reader item, tagged with the id of the file it came from. */
export type FollowedLine = JsonlItem & { readonly file: string };

/**
 * A change in the followed file.
 *
 * - `opened`: reading of `file` starts at `offset`. For a rotated file, `path` differs from the
 *   followed path.
 * - `rotated`: a new file has taken the path, and `file` has been read to its end at `offset`.
 * - `truncated`: `file` was truncated or rewritten after being read up to `offset`, so reading
 *   restarts at 0. Unread lines are lost unless the follower finds a copy made by log rotation.
 * - `missing`: there is no file at the path.
 * - `lost`: `file` was removed, rewritten or compressed, so any lines after `offset` are missing.
 *   Reading continues with the next file.
 * - `polling`: the folder can't be watched, so the follower has fallen back to polling.
 */
export type FollowNote =
  | {
      readonly type: 'opened';
      readonly file: string;
      readonly path: string;
      readonly offset: number;
      readonly line: number;
    }
  | {
      readonly type: 'rotated' | 'truncated' | 'lost';
      readonly file: string;
      readonly offset: number;
    }
  | { readonly type: 'missing'; readonly path: string }
  | { readonly type: 'polling'; readonly directory: string; readonly errno: string | undefined };

/** What a follower yields. */
export type FollowItem = FollowedLine | FollowNote;

/** Whether this is a line that had to be skipped. */
export function isProblem({ type }: JsonlItem): boolean {
  return type === 'invalid' || type === 'skipped-version';
}

export function lost({ file, offset }: { file: string; offset: number }): FollowNote {
  return { type: 'lost', file, offset };
}
