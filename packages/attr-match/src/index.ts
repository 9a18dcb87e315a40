export { compileFilter, parseFilter } from './compile-filter.js';
export { FilterError } from './errors.js';
export { FilterIndex } from './filter-index.js';

export type { FilterPredicate, FilterScalar, FilterSource, SeverityRange } from './clause.js';
export type { FilterLimits } from './compile-filter.js';
export type { FilterErrorCode } from './errors.js';
export type { IndexEntry, IndexStats } from './filter-index.js';
export type { ClauseExplanation, ClauseReason, Explanation, Filter } from './filter.js';
export type { EventFilter } from '@aepkit/envelope';
