// `@aepkit/hub/durable`: building blocks for database-backed logs.
export { evictedError, LogError, type LogErrorCode } from '../errors.js';
export { FairMap } from '../fair-map.js';
export { enclosingKeys, PrefixIndex, prefixKey } from '../prefix-index.js';
export { BatchQueue, DEFAULT_SENDER, type PendingBatch } from './batch-queue.js';
export { findLast } from './find-last.js';
export { holdLease, type Lease, LEASE_MS, repeat } from './lease.js';
export { LogEvent } from './log-event.js';
export {
  ANCHORED,
  isExhausted,
  MAX_LOOKUPS,
  maxPosition,
  MIN_POSITION,
  planRuns,
  REPLAY_LIMITS,
  type ReplayBounds,
  type ReplayRun,
  type ReplayWindow,
  SEQUENCED,
  UNANCHORED,
  unknownSessionEnd,
  UPPER_BOUND,
} from './replay-rules.js';
export {
  chooseLimit,
  DEFAULT_RETENTION_MS,
  formatLimit,
  type KnownLimits,
  type LimitOption,
  UnsetLimitError,
} from './retention.js';
export { type RouterTransport, SharedRouter } from './shared-router.js';
export type { CommandLog } from '../stored-command.js';
