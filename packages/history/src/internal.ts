// Rules that every store shares, for `@aepkit/history-postgres`. This entry may change in any release.
export { LogEvent } from './log-event.js';
export { compareRows, type RowPosition } from './positions.js';
export { endOfUnknown, lowestPositions } from './replay-sessions.js';
export { matchOf, recencyOf } from './search-queries.js';
export { SearchWords } from './search-words.js';
