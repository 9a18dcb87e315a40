export { attachWebSocket, upgradeListener, webSocketBinding } from './web-socket-binding.js';

export type { WebSocketBindingOptions, WsIncident, WsRejection } from './binding-options.js';
export type { WebSocketBinding } from './web-socket-binding.js';
