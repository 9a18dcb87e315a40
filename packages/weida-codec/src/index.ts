// In this package, "weida §3" and NOTE-1 refer to spec/weida-wire-v0.md, and W-121 to a rule in
// spec/clauses/weida.tsv.
export { APPLICATION_CODE, ERROR_CODE } from './codes.js';
export { decodeFrame, readFrame } from './decode-frame.js';
export { decodeHeader } from './decode-header.js';
export { encodeFrame } from './encode-frame.js';
export { WeidaDecodeError, WeidaEncodeError } from './errors.js';
export { FrameReader } from './frame-reader.js';
export { FRAME_KINDS } from './frames.js';
export { BACKPRESSURE, DEDUPLICATION, DELIVERY, ORDERING } from './guarantees.js';
export { inspectStreams } from './inspect.js';
export { ALPN, hello, negotiate } from './negotiation.js';
export { encodeRecord, LEVEL } from './reports.js';
export { TopicFilter } from './topic-filter.js';
export { TopicFilterIndex } from './topic-filter-index.js';

export type { ApplicationCode } from './codes.js';
export type { DecodedFrame } from './decode-frame.js';
export type { EncodeOptions } from './encode-frame.js';
export type { Violation, WeidaDecodeErrorCode, WeidaEncodeErrorCode } from './errors.js';
export type { FrameEvent, FrameReaderOptions } from './frame-reader.js';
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
} from './frames.js';
export type { InspectedPart } from './inspect.js';
export type { GuaranteeDimension, GuaranteeSet } from './guarantees.js';
export type { Uint } from './integers.js';
export type { Agreed, HelloOptions, Negotiation } from './negotiation.js';
export type { CompletionLevel, CursorRecord } from './reports.js';
export type { TopicFilterEntry } from './topic-filter-index.js';
