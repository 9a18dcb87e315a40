export {
  assertBackend,
  assertFunction,
  assertNodeRequest,
  assertOptions,
  assertUpgrade,
  assertWebSocket,
} from './arguments.js';
export { assertAccepted, callbackFailure, reportFailure } from './callback-errors.js';
export { parsePrefixes, PREFIXES, PREFIXES_SHAPE } from './prefixes.js';
export { toStreamRequest } from './client-input.js';
export { CURSOR, isCursor, parseTimeCursor, REDELIVERIES, timeCursor } from './cursor.js';
export { OWNER } from './fair-budget.js';
export { DEFAULT_ACK_WINDOW_MS, MEMORY_LOG, parseAccepts, parseAckWindow } from './hello.js';
export { MAX_POSITIONS, parseCapture, parseFrom } from './interest.js';
export { LIMITS, toLimits } from './limits.js';
export { toRejection, toStreamError } from './rejection.js';
export { describeOrigin } from './request-info.js';
export { ResponseError } from './response-error.js';
export { mergeListHeaders, serveRoute } from './route.js';
export { subscribeToSource } from './source.js';
