// `@aepkit/client/http`: the client for POST and Server-Sent Events.
export { ClientError } from '../errors.js';
export { discover } from './discover.js';
export { connect } from './http-client.js';

export type { Address, AddressLookup } from '../address.js';
export type { Client, ClientOptions, Sendable, SendOptions } from '../client.js';
export type { ClientErrorCode, ClientErrorDetails } from '../errors.js';
export type { Receipt, Retry } from '../resume/batch-uploader.js';
export type {
  Closed,
  GapReason,
  Rejected,
  ResumeItem,
  SubscriptionStatus,
} from '../resume/items.js';
export type { SavedPosition } from '../resume/memory.js';
export type { PositionStore } from '../resume/positions.js';
export type { RequestClient } from '../resume/request-client.js';
export type { ResumeMode } from '../resume/resume-plan.js';
export type { StreamClosedReason, StreamOptions } from '../resume/stream-parts.js';
export type { StreamSubscription } from '../resume/stream-subscription.js';
export type { SubscribeOptions } from '../resume/subscribe-options.js';
export type { Subscription, SubscriptionStats } from '../resume/subscription.js';
export type { HttpClientOptions } from './http-client.js';
export type { DiscoverOptions, Discovery, Endpoints } from '@aepkit/binding-http/client';
export type { FetchLike } from '@aepkit/utils/http';
