// `@aepkit/client`: the WebSocket client.
export { ClientError } from './errors.js';
export { connect } from './socket/socket-client.js';

export type { Address, AddressLookup } from './address.js';
export type { Client, ClientOptions, Sendable, SendOptions } from './client.js';
export type { ClientErrorCode, ClientErrorDetails } from './errors.js';
export type { EventOf } from './event-of.js';
export type { Closed, GapReason, Rejected, SubscriptionStatus } from './resume/items.js';
export type { SavedPosition } from './resume/memory.js';
export type { PositionStore } from './resume/positions.js';
export type { ResumeMode } from './resume/resume-plan.js';
export type { SubscribeOptions } from './resume/subscribe-options.js';
export type { Subscription, SubscriptionStats } from './resume/subscription.js';
export type {
  SocketClientOptions,
  SocketClosedReason,
  SocketItem,
  SocketStatus,
} from './socket/client-options.js';
export type { SocketSubscription } from './socket/client-subscription.js';
export type { Pending, SocketSubscribeOptions } from './socket/pending.js';
export type { SocketSendOptions } from './socket/send-queue.js';
export type { CommandReceipt, SocketClient, SocketClientStats } from './socket/socket-client.js';
export type { Answer, SteerOptions } from './socket/steer.js';
export type { Identity, Role, RosterEntry } from '@aepkit/binding';
export type { Endpoints } from '@aepkit/binding-http/client';
export type {
  EndpointHello,
  ErrorFrame,
  HelloFrame,
  WebSocketConstructor,
  WebSocketLike,
  WebSocketSettings,
} from '@aepkit/binding-ws/client';
