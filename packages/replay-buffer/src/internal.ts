export { wantsSession } from './hint.js';
export { Losses } from './losses.js';
export { hasGapBefore } from './positions.js';
