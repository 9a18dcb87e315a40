// `@aepkit/hub/durable`: building blocks for database-backed logs.
export { evictedError, LogError, type LogErrorCode } from '../errors.js';
export { BatchQueue, DEFAULT_SENDER, type Waiting } from './batch-queue.js';
export { LogEvent } from './log-event.js';
export {
  ANCHORED,
  endOfUnknown,
  highest,
  isExhausted,
  NEWEST,
  planRuns,
  REPLAY_LIMITS,
  type ReplayBounds,
  type ReplayRun,
  type ReplayWindow,
  SEQUENCED,
  START,
  UNANCHORED,
} from './replay-rules.js';
