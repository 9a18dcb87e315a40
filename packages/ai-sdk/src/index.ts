export { pruneUnanswered } from './history.js';
export { observe } from './observe.js';

export type { ApprovalOptions, Ask } from './approval.js';
export type { ObserveOptions, ObserveSettings } from './observe.js';
