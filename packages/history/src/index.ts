export { backupHistory, restoreHistory } from './backup.js';
export { HistoryError } from './errors.js';
export { openHistory } from './open-history.js';
export { rescueHistory } from './rescue.js';
export { readHistory } from './read-history.js';
export { DEFAULT_BUFFER_EVENTS, DEFAULT_SESSIONS } from './options.js';

export type { HistoryErrorCode } from './errors.js';
export type { RowQuery, Rows, StoredRow } from './activity-queries.js';
export type { Deleted, Retention } from './deletion.js';
export type { Changes, EventGap, EventQuery, History, HistoryReader, HistoryStats, SessionMarks, SessionQuery, SessionSummary, StoredEvent } from './history.js';
export type { HistoryOptions } from './options.js';
export type { Rescued } from './rescue.js';
export type { SearchHit, SearchPage, SearchQuery } from './search-queries.js';
export type { Excerpt } from './search-words.js';
export type { PeriodQuery, SessionOfPeriod, ToolTotals, TurnUsage, Wait } from './trend-queries.js';
export type { ReadOnlyHistory } from './read-history.js';
