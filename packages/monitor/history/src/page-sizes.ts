export interface PageSizes {
  /** Long reads run in steps, each limited to this many items. */
  readonly stepItems: number;
  /** A scan of this many offsets is too short to be worth an index. */
  readonly shortScan: number;
  /** Number of sessions that a replay lists with one query. */
  readonly sessions: number;
  /** If a replay's prefixes cover more sessions, it scans instead of listing them in one step. */
  readonly prefixSessions: number;
}

export const PAGE_SIZES: PageSizes = {
  stepItems: 256,
  shortScan: 1000,
  sessions: 200,
  prefixSessions: 2000,
};
