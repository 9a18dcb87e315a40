export { SubscriptionError } from '@aepkit/resume';
export { SseConsumer } from './sse-consumer.js';

export type { FetchLike } from '@aepkit/utils/http';
export type { ClosedReason, SseConsumerOptions, SseItem } from './stream-request.js';
export type {
  GapReason,
  PositionStore,
  ResumeMode,
  SavedPosition,
  SubscriptionErrorCode,
  SubscriptionStats,
} from '@aepkit/resume';
