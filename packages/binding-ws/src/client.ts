export { SubscriptionError } from '@aepkit/resume';
export { CLOSE_CODES } from './frame.js';
export { connectSocket } from './socket-client.js';
export { SocketClientError } from './errors.js';

export type {
  ClosedReason,
  EndpointHello,
  SocketClientOptions,
  SocketItem,
  SocketStatus,
} from './client-options.js';
export type { CloseCode, ErrorFrame, HelloFrame, Identity, Role } from './frame.js';
export type { SocketClientErrorCode, SocketClientErrorInfo } from './errors.js';
export type { CommandReceipt, SocketClient, SocketClientStats } from './socket-client.js';
export type { SendOptions } from './send-queue.js';
export type { SocketSubscription } from './client-subscription.js';
export type {
  Closed,
  GapReason,
  PositionStore,
  Rejected,
  ResumeMode,
  SavedPosition,
  SubscribeOptions,
  SubscriptionErrorCode,
} from '@aepkit/resume';
export type { WebSocketConstructor, WebSocketLike, WebSocketSettings } from './client-socket.js';
export type { RosterEntry } from '@aepkit/hub';
