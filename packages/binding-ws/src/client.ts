export { CLOSE_CODES } from './frame.js';
export { connectSocket } from './socket-client.js';
export { SocketClientError } from './errors.js';

export type { ClosedReason, CommandDelivery, EndpointHello, SocketClientOptions, SocketItem, SocketStatus } from './client-options.js';
export type { CloseCode, ErrorFrame, HelloFrame, Identity, Role } from './frame.js';
export type { SocketClientErrorCode, SocketClientErrorInfo } from './errors.js';
export type { CommandReceipt, SendOptions, SocketClient, SocketClientStats } from './socket-client.js';
export type { SocketSubscription } from './client-subscription.js';
export type { Closed, GapReason, PositionStore, Refused, ResumeMode, SavedPosition, SubscribeOptions } from '@aepkit/resume';
export type { WebSocketConstructor, WebSocketLike, WebSocketSettings } from './client-socket.js';
