export { decodeTraces } from './decode-traces.js';
export { encodeLogs, encodeTraces } from './encode.js';
export { OtlpError } from './errors.js';
export { type LogRecord, toLogRecord } from './log-record.js';
export { CONTENT_TYPES, type Encoding, findEncoding } from './messages.js';
export {
  decodeResponse,
  encodeFailure,
  encodeResponse,
  isAcknowledgement,
  type Rejection,
} from './responses.js';
export { OWN_SCOPE, type Span } from './span.js';
