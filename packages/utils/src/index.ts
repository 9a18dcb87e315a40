export {
  after,
  backgroundTimers,
  coalesced,
  delay,
  Fifo,
  MAX_TIMER_MS,
  serial,
  systemTimers,
  type Timers,
  Wakeup,
  withDeadline,
  within,
} from './async.js';
export { BoundedMap, type BoundedMapOptions } from './bounded-map.js';
export { CodedError, isStatusError } from './errors.js';
export {
  elementsOf,
  endOfString,
  type ExactJsonObject,
  type ExactJsonValue,
  formatPath,
  isCount,
  isEscaped,
  isNonEmptyString,
  isObject,
  isPlainObject,
  type JsonObject,
  type JsonValue,
  memberPath,
  own,
  ownString,
  type PathSegment,
} from './json.js';
export { JsonEditor } from './json-editor.js';
export { type BufferedLine, LineBuffer } from './line-buffer.js';
export { checkDuration, checkInteger, checkLimit, resolveLimits } from './options.js';
export {
  addListener,
  deepFreeze,
  defined,
  groupAdjacent,
  ignoreErrors,
  utf8Length,
} from './values.js';
