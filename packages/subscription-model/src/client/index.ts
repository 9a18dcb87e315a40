// Entry `@aepkit/subscription-model/client` (Node only): a WebSocket consumer that reconnects and
// resumes.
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
