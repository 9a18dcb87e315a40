export { compileFilter } from './compile-filter.js';
export { FilterError } from './errors.js';
export { FilterIndex } from './filter-index.js';
export { parseFilter } from './parse-filter.js';

export type { FilterPredicate, FilterScalar, FilterSource, SeverityRange } from './clause.js';
export type { FilterErrorCode } from './errors.js';
export type { IndexEntry, IndexStats } from './filter-index.js';
export type { ClauseExplanation, ClauseReason, Explanation } from './explain.js';
export type { Filter } from './filter.js';
export type { FilterLimits } from './limits.js';
export type { EventFilter } from '@aepkit/envelope';
