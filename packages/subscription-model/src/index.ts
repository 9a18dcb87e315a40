// References such as §3, C2 and S-O15 in this package are to spec/subscription-model.md, a separate
// draft with its own message format.
export { compileFilter, parseFilter } from './compile-filter.js';
export { SubscriptionConsumer } from './consumer.js';
export { runConsumer, runProducer } from './duplex.js';
export { ConsumerError, FilterError, MessageError, StreamError } from './errors.js';
export { decodeEventMessage } from './event-message.js';
export { memoryStream } from './event-stream.js';
export { SubscriptionProducer } from './producer.js';
export { SubscriptionIndex } from './subscription-index.js';

export type { CompileOptions, FilterLimits } from './compile-filter.js';
export type { ConsumerItem, ConsumerOptions, EventItem } from './consumer-options.js';
export type { ConsumerSubscription, ConsumerSubscriptionState } from './consumer-subscription.js';
export type { TextDuplex } from './duplex.js';
export type {
  ConsumerErrorCode,
  FilterErrorCode,
  MessageErrorCode,
  MessageParts,
  StreamErrorCode,
  WireError,
  WireErrorCode,
} from './errors.js';
export type {
  EventStream,
  MemoryStreamOptions,
  StreamEntry,
  StreamPosition,
  StreamReader,
} from './event-stream.js';
export type {
  ClauseExplanation,
  ClauseReason,
  Explanation,
  Filter,
  FilterClause,
  FilterField,
  FilterSource,
} from './filter.js';
export type { Delivery, DeliveryMode, Message, Routable } from './message.js';
export type { Incoming, PeerOptions, SessionState } from './peer.js';
export type { ConnectOptions, ProducerConnection } from './producer-connection.js';
export type {
  ProducerIncident,
  ProducerOptions,
  RetryPolicy,
  Subscriber,
} from './producer-options.js';
export type { SubscriptionInfo } from './producer-state.js';
export type { ProducerStats, Publication } from './producer.js';
export type { IndexEntry } from './subscription-index.js';
export type { TypePattern } from './type-pattern.js';
