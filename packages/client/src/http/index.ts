// `@aepkit/client/http`: the client for POST and Server-Sent Events.
export { ClientError } from '../errors.js';
export { discover } from './discover.js';
export { connect } from './http-client.js';

export type { Address, AddressLookup } from '../address.js';
export type { Client, ClientOptions, Endpoints, Sendable, SendOptions } from '../client.js';
export type { ClientErrorCode, ClientErrorDetails } from '../errors.js';
export type { Receipt, Retry } from '../resume/batch-uploader.js';
export type { Closed, GapReason, Rejected, SubscriptionStatus } from '../resume/items.js';
export type { SavedPosition } from '../resume/memory.js';
export type { PositionStore } from '../resume/positions.js';
export type { ResumeMode } from '../resume/resume-plan.js';
export type { ClosedReason, StreamOptions } from '../resume/stream-parts.js';
export type { SubscribeOptions, Subscription, SubscriptionStats } from '../resume/subscription.js';
export type { DiscoverOptions, Discovery } from './discover.js';
export type { HttpClient, HttpClientOptions } from './http-client.js';
export type { SseSubscription } from './sse-subscription.js';
export type { SseItem } from './stream-request.js';
export type { FetchLike } from '@aepkit/utils/http';
