export { acceptSocket } from './accept-socket.js';
export { attachWebSocket } from './attach.js';
export { webSocketBinding } from './web-socket-binding.js';
export { RouteError } from '@aepkit/binding';

export type { AcceptedPeer, AcceptOptions } from './accept-socket.js';
export type { WebSocketBindingOptions } from './binding-options.js';
export type { AcceptedSocket } from './standard-wire.js';
export type { WebSocketBinding } from './web-socket-binding.js';
export type { Source, SourceItem, SourceQuery } from '@aepkit/binding';
export type { StreamItem, WireEvent } from '@aepkit/envelope';
