// Retention deletes whole files, so a file is only ever a small part of what the limits allow.
import type { PageSizes } from './page-sizes.js';
import type { Segment } from './segment.js';
import { findSplitLimit } from './split.js';

/** Each limit is spread over at least this many files. */
const MIN_FILES = 8;
const MAX_FILE_MS = 86_400_000;

/** A file, or a piece that it could be split into. */
export interface Piece {
  readonly bytes: number;
  readonly newestAt: number;
}

export interface PlannedPiece extends Piece {
  readonly position: number;
}

export class Retention {
  readonly maxBytes: number;
  readonly retentionMs: number;
  /** A file ends with the commit that takes it to this size. */
  readonly fileBytes: number;
  /** A file's batches are at most this far apart, which is how long an Event can be overdue. */
  readonly fileMs: number;
  readonly #minFileBytes: number;

  constructor(maxBytes: number, retentionMs: number, { minFileBytes, maxFileBytes }: PageSizes) {
    this.maxBytes = maxBytes;
    this.retentionMs = retentionMs;
    this.fileBytes = Math.min(maxBytes / MIN_FILES, maxFileBytes);
    this.fileMs =
      retentionMs === Infinity ? Infinity : Math.min(retentionMs / MIN_FILES, MAX_FILE_MS);
    this.#minFileBytes = minFileBytes;
  }

  /** Returns how much of the size limit a file takes. */
  weigh({ bytes }: Piece): number {
    return Math.max(bytes, this.#minFileBytes);
  }

  /** Whether a batch has to go into a new file, given the size and age of the current one. */
  isFull(bytes: number, ageMs: number): boolean {
    return bytes >= this.fileBytes || ageMs > this.fileMs;
  }

  /** Whether a file was written under higher limits. A large last commit may double its size. */
  isOversize({ lastPosition, oldestAt, newestAt }: Segment): boolean {
    return this.isFull(lastPosition / 2, newestAt - oldestAt);
  }

  isTooOld({ newestAt }: Piece): boolean {
    return Date.now() - newestAt > this.retentionMs;
  }

  /**
   * Returns how many of the oldest files have to go. Deleting by size keeps at least half of the
   * limit, since a single batch can be larger than all the others together.
   */
  countSurplus(files: readonly Piece[], totalBytes: number): number {
    let bytes = totalBytes;
    let count = 0;
    for (const [index, file] of files.entries()) {
      const isOverLimit = bytes > this.maxBytes;
      bytes -= this.weigh(file);
      if (this.isTooOld(file) || (isOverLimit && bytes >= this.maxBytes / 2)) count = index + 1;
      // A file dated far in the future expires with the next one, so it can't block the rest.
      else if (file.newestAt - Date.now() <= this.retentionMs) break;
    }
    return count;
  }

  /** Returns the files that a segment would have been under these limits. */
  async planPieces(segment: Segment, next?: Segment): Promise<PlannedPiece[]> {
    const { bytes, newestAt } = segment;
    if (!this.isOversize(segment)) return [{ position: 0, bytes, newestAt }];
    const pieces: { position: number; bytes: number; oldestAt: number; newestAt: number }[] = [];
    const limit = findSplitLimit(segment.path, next?.path);
    let position = 0;
    await segment.forEachBatch(0, ({ size, time }) => {
      let piece = pieces.at(-1);
      if (
        piece === undefined ||
        (position < limit && this.isFull(piece.bytes, Math.abs(time - piece.oldestAt)))
      ) {
        piece = { position, bytes: 0, oldestAt: time, newestAt: time };
        pieces.push(piece);
      }
      piece.bytes += size;
      piece.newestAt = Math.max(piece.newestAt, time);
      position += size;
    });
    return pieces;
  }
}
