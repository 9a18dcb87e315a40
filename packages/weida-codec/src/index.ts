// In this package, "weida §3" and OPEN-1 refer to spec/weida-wire-v0.md, and W-121 to a rule in
// spec/clauses/weida.tsv.
export { decodeHeader } from './decode-header.js';
export { dispatch, NO_REPLY } from './dispatch.js';
export { encodeFrame } from './encode-frame.js';
export { APPLICATION_CODE, ERROR_CODE, WeidaDecodeError, WeidaEncodeError } from './errors.js';
export { decodeFrame, FrameReader, readFrame } from './frame-reader.js';
export { FRAME_KINDS, mayBeDuplicate, traceContext } from './frames.js';
export { BACKPRESSURE, DEDUPLICATION, DELIVERY, ORDERING } from './guarantees.js';
export { inspectStreams } from './inspect.js';
export { MAX_UINT } from './integers.js';
export {
  DEFAULT_BROKER_LIMITS,
  DEFAULT_CONNECTION_LIMITS,
  DEFAULT_RUNTIME_LIMITS,
} from './limits.js';
export {
  belongsToGroup,
  decodeLocalPreamble,
  encodeLocalPreamble,
  encodePipeChunk,
  GROUP_TOKEN_BYTES,
  PipeReader,
} from './local.js';
export { ALPN, hello, negotiate, WIRE_VERSION } from './negotiation.js';
export { DedupWindow, ReorderBuffer, SequenceCounter, sequenceScope } from './ordering.js';
export { APPLICATION_LEVEL_FLOOR, Cursor, encodeRecord, LEVEL } from './reports.js';
export { Credit, SubscriptionTable } from './subscriptions.js';
export { TopicFilter, TopicFilterIndex } from './topic-filter.js';

export type {
  Authorization,
  Dispatch,
  DispatchOptions,
  Registration,
  TransferKind,
} from './dispatch.js';
export type { EncodeOptions } from './encode-frame.js';
export type { ApplicationCode, WeidaDecodeErrorCode, WeidaEncodeErrorCode } from './errors.js';
export type { DecodedFrame, FrameEvent, FrameReaderOptions } from './frame-reader.js';
export type {
  CreditFrame,
  CursorFrame,
  DataFrame,
  ErrorFrame,
  Frame,
  FrameKind,
  HelloFrame,
  StreamRole,
  SubscriptionFrame,
  TraceContext,
} from './frames.js';
export type { InspectedPart } from './inspect.js';
export type { GuaranteeDimension, GuaranteeIssue, GuaranteeSet } from './guarantees.js';
export type { Uint } from './integers.js';
export type { BrokerLimits, ConnectionLimits, RuntimeLimits } from './limits.js';
export type { LocalCredentials, LocalGroup, LocalPreamble, PipeEvent } from './local.js';
export type { Agreed, HelloOptions, Negotiation } from './negotiation.js';
export type { Released, ReorderBufferOptions } from './ordering.js';
export type { CompletionLevel, CursorRecord } from './reports.js';
export type { StoredSubscription, SubscriptionTableOptions } from './subscriptions.js';
export type { TopicFilterEntry } from './topic-filter.js';
