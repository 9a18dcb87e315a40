// `@aepkit/hub/durable`: building blocks for a log of your own.
export { wantsSession } from '@aepkit/replay-buffer/internal';
export { evictedError, LogError, type LogErrorCode } from '../errors.js';
export { findWrittenSessions, sessionTakenError } from '../sender.js';
export { type CommandLog, withoutAnswerText } from '../stored-command.js';
export { DEFAULT_SENDER } from './batch-queue.js';
export { attributesOf, jsonBytes } from './event-parts.js';
export { holdLease, type Lease, LEASE_MS } from './lease.js';
export { chooseLimit, type Deletion, type KnownLimits, type LimitOption } from './retention.js';
export { type RouterTransport, SharedRouter } from './shared-router.js';
