export { CLOSE_CODES } from '@aepkit/envelope/wire';
export { wsEncoder } from './server-frames.js';
export { attachWebSocket, upgradeListener, webSocketBinding } from './web-socket-binding.js';

export type { WebSocketBindingOptions, WsIncident, WsRejection } from './binding-options.js';
export type { InvalidMessageCode } from '@aepkit/envelope/wire';
export type { CloseCode } from '@aepkit/envelope/wire';
export type { EndReason, WsErrorCode } from './server-frames.js';
export type { WebSocketBinding } from './web-socket-binding.js';
