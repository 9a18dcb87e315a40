export { CLOSE_CODES } from './frame.js';
export { wsEncoder } from './server-frames.js';
export { attachWebSocket, webSocketBinding } from './web-socket-binding.js';

export type {
  WebSocketBindingOptions,
  WsIncident,
  WsRejection,
  WsRejectionError,
} from './binding-options.js';
export type { InvalidMessageCode } from './decode-message.js';
export type { CloseCode } from './frame.js';
export type { EndReason, WsErrorCode } from './server-frames.js';
export type { WebSocketBinding } from './web-socket-binding.js';
