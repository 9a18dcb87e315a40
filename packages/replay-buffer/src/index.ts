export { ReplayEvictedError } from './contracts.js';
export { ReplayBuffer } from './replay-buffer.js';
export { hasGapBefore } from './session-buffer.js';

export type {
  Admission,
  ReplayBufferOptions,
  Replayed,
  ReplayFrom,
  ReplayHint,
} from './contracts.js';
export type { FollowItem, FollowOptions } from './follower.js';
export type { ReplayBufferStats } from './replay-buffer.js';
