export { wantsSession } from './hint.js';
export { Losses } from './losses.js';
export { hasGapBefore, nextToCheck } from './positions.js';
