import { OFFSETS_PER_STEP } from './spans.js';

export interface PageSizes {
  /** Number of Events in one read of a replay. */
  readonly events: number;
  /** Number of sessions that are planned with one query. */
  readonly sessions: number;
  /** Number of offsets, or of sessions, that one statement may scan. */
  readonly scanRows: number;
  /** Number of offsets whose partitions one statement may search. */
  readonly sliceOffsets: number;
  /** Number of Events in one read of new commits. */
  readonly feedEvents: number;
}

export const PAGE_SIZES: PageSizes = {
  events: 500,
  sessions: 200,
  scanRows: 20_000,
  sliceOffsets: OFFSETS_PER_STEP,
  feedEvents: 1000,
};
