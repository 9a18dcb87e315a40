// `@aepkit/hub/durable`: building blocks for a log of your own.
export { lowestPositions } from '@aepkit/envelope/internal';
export { Losses, wantsSession } from '@aepkit/replay-buffer/internal';
export { evictedError, LogError, type LogErrorCode } from '../errors.js';
export { splitCursor } from '../event-log.js';
export { FairMap, toKey } from '../fair-map.js';
export { findWrittenSessions, sessionTakenError } from '../sender.js';
export { type CommandLog, withoutAnswerText } from '../stored-command.js';
export { BatchQueue, DEFAULT_SENDER, type PendingBatch } from './batch-queue.js';
export { findLast } from './find-last.js';
export { holdLease, type Lease, LEASE_MS, repeat } from './lease.js';
export { LogEvent } from './log-event.js';
export {
  chooseLimit,
  DEFAULT_RETENTION_MS,
  type KnownLimits,
  type LimitOption,
} from './retention.js';
export { type RouterTransport, SharedRouter } from './shared-router.js';
