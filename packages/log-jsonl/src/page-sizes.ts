export interface PageSizes {
  /** Every file counts as at least this size, so frequent restarts can't pile up tiny files. */
  readonly minFileBytes: number;
  /** A file ends at this size at the latest. After a crash, one file has to be indexed again. */
  readonly maxFileBytes: number;
  /** A block ends with the batch that takes it to this size. */
  readonly blockBytes: number;
  /** How much of a file a start reads at once. */
  readonly scanBytes: number;
  /** A page ends after about this many bytes. A larger block is read again for the rest. */
  readonly pageLength: number;
  /** A page that's read through the index also ends after this many Events. */
  readonly pageRows: number;
  /** A replay sorts this many of a session's Events at a time, and looks it up again for more. */
  readonly sortedRows: number;
}

export const PAGE_SIZES: PageSizes = {
  minFileBytes: 4096,
  maxFileBytes: 16_777_216,
  blockBytes: 131_072,
  scanBytes: 4_194_304,
  pageLength: 1_048_576,
  pageRows: 256,
  sortedRows: 50_000,
};
