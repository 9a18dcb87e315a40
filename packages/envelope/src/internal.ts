// Small helpers for the packages of this project. This entry may change in any release.
export { isAck } from './event.js';
export { endOfString } from './inspect-text.js';
export { after, backgroundTimers, coalesced, delay, Fifo, MAX_TIMER_MS, serial, systemTimers, Wakeup, withDeadline, within } from './internal/async.js';
export { BoundedMap } from './internal/bounded-map.js';
export { backoffMs, bearer, endpointUrl, isTemporaryStatus, isWireEvent, parseRetryAfter, responseObject, responseText } from './internal/client.js';
export { CodedError, isStatusError, queryParameters, RouteError } from './internal/errors.js';
export { JsonEditor } from './internal/json-editor.js';
export { LineBuffer } from './internal/line-buffer.js';
export { checkDuration, checkInteger, checkLimit, resolveLimits } from './internal/options.js';
export { addListener, deepFreeze, defined, groupAdjacent, ignoreErrors, utf8Length } from './internal/values.js';
export { isJsonContainer } from './json-issue.js';
export { elementsOf, formatPath, isCount, isNonEmptyString, isObject, isPlainObject, memberPath, own, ownString } from './json.js';
export { isCapture, isSeverity } from './levels.js';
export { parseStored } from './parse-event.js';
export { isLargerThan } from './parse-json.js';
export { compareStored, isNextPosition, lowestPositions } from './position.js';
export { timeMs } from './time.js';

export type { FetchLike } from './internal/client.js';
export type { RejectedRequest } from './internal/errors.js';
export type { BufferedLine } from './internal/line-buffer.js';
export type { SeqPosition, StoredPosition } from './position.js';
