// Entry `@aepkit/subscription-model/client`: a consumer over WebSocket that reconnects and resumes.
// It needs Node.
export { ClientError } from '@aepkit/client/resume';

export { connect, type SubscriptionClient } from './client.js';

export type { ClientSubscription } from './client-subscription.js';
export type {
  ClientItem,
  ClientOptions,
  ClosedReason,
  CursorStore,
  MessageItem,
  SubscribeOptions,
} from './options.js';
