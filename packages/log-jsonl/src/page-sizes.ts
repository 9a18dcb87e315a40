export interface PageSizes {
  /** Every file counts as at least this size, so frequent restarts can't pile up tiny files. */
  readonly minFileBytes: number;
  /** A block ends with the batch that takes it to this size. */
  readonly blockBytes: number;
  /** How much of a file a start reads at once. */
  readonly scanBytes: number;
  /** A page ends after this many UTF-16 units. A larger block is read again for the rest. */
  readonly pageLength: number;
}

export const PAGE_SIZES: PageSizes = {
  minFileBytes: 4096,
  blockBytes: 131_072,
  scanBytes: 4_194_304,
  pageLength: 1_048_576,
};
