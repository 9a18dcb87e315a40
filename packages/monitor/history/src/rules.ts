// Entry `@aepkit/history/rules`: what every store of a history must do alike, such as the order of
// a replay. `@aepkit/history-postgres` is built on it.
export { findApprover, reportsAnswer, type SentJson } from './approver.js';
export { evictedError } from './errors.js';
export { LogEvent, SentEvent } from './event-queries.js';
export { fold } from './fold.js';
export { BatchQueue, type Waiting } from './group-commit.js';
export { REPLAY_LIMITS } from './options.js';
export {
  endOfUnknown,
  highest,
  isExhausted,
  type ReplayBounds,
  type ReplayWindow,
  planRuns,
} from './replay-rules.js';
export { chooseExpired, type Unit } from './retention.js';
export { ANCHORED, LOOSE, SEQUENCED, UNANCHORED } from './schema.js';
export {
  hasWantedOutcome,
  matchEvent,
  planSearch,
  toPathParts,
  toRecency,
  type SearchPlan,
} from './search-queries.js';
export { DEFAULT_LIMIT, toSummary, type SummaryRow, TIME_COLUMNS } from './session-queries.js';
export { QUARTER_MS, sizeClass, TOKENS } from './trend-queries.js';
