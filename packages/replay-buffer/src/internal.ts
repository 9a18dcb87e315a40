export { wantsSession } from './hint.js';
export { Losses, MAX_LOSSES } from './losses.js';
export { hasGapBefore, isJump, nextToCheck } from './positions.js';
export {
  MIN_POSITION,
  type ReplayScope,
  SessionReplay,
  type SessionStart,
} from './session-replay.js';
export type { TextStore } from './stored-text.js';
