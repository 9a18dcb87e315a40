export { ReplayEvictedError } from './errors.js';
export { ReplayBuffer } from './replay-buffer.js';

export type { Admission, Replayed, ReplayFrom, ReplayHint } from './contracts.js';
export type { FollowOptions } from './follower.js';
export type { ReplayBufferOptions } from './options.js';
export type { ReplayBufferStats } from './replay-buffer.js';
export type { StreamItem } from '@aepkit/envelope';
