export { ReplayEvictedError } from './contracts.js';
export { ReplayBuffer } from './replay-buffer.js';

export type {
  Admission,
  ReplayBufferOptions,
  Replayed,
  ReplayFrom,
  ReplayHint,
} from './contracts.js';
export type { ReplayBufferStats } from './replay-buffer.js';
