// Entry `@aepkit/history/rules`: what every store of a history must do alike, such as what a search
// finds. `@aepkit/history-postgres` is built on it.
export { findApprover, reportsAnswer, type SentJson } from './approver.js';
export { olderSchemaError } from './errors.js';
export { SentEvent } from './event-queries.js';
export { fold } from './fold.js';
export { chooseExpired, type Unit } from './retention.js';
export { LOOSE } from './schema.js';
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
