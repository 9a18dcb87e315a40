// Rules that every store shares, for `@aepkit/history-postgres`. This entry may change in any release.
export { evictedError } from './errors.js';
export { LogEvent } from './log-event.js';
export type { RowPosition } from './positions.js';
export { endOfUnknown, highest, isExhausted, type ReplayBounds, type ReplayWindow, runsOf } from './replay-rules.js';
export { matchOf, recencyOf } from './search-queries.js';
export { SearchWords } from './search-words.js';
