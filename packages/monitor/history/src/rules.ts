// Logic that both stores must agree on, such as search matching, exported for
// `@aepkit/history/postgres`.
export { findApprover, reportsAnswer, type SentJson } from './approver.js';
export type { ArrivedEvent } from './derive.js';
export { SentEvent } from './event-queries.js';
export { fold } from './fold.js';
export { chooseExpired, type Unit } from './retention.js';
export { LOOSE } from './schema.js';
export {
  matchesOutcome,
  matchEvent,
  planSearch,
  toPathParts,
  toRecency,
  type SearchPlan,
} from './search-queries.js';
export { DEFAULT_LIMIT, toSummary, type SummaryRow, TIME_COLUMNS } from './session-queries.js';
export { QUARTER_MS, sizeClass, TOKENS } from './trend-queries.js';
