// `@aepkit/binding-ws/client`: one socket, and the frames. It also runs in browsers.
export { decodeMessage } from '../decode-message.js';
export { CLOSE_CODES, encodeFrame } from '../frame.js';
export { ClientSocket, SOCKET_LIMITS } from './client-socket.js';
export { openSocket, SocketError } from './open-socket.js';

export type { DecodedMessage, InvalidMessage, InvalidMessageCode } from '../decode-message.js';
export type { ErrorFrame, Frame, HelloFrame, PingFrame, SubscribeFrame } from '../frame.js';
export type {
  ClientHello,
  ClientSocketSettings,
  EndpointHello,
  SocketEvents,
  SocketFailure,
} from './client-socket.js';
export type {
  OpenSocket,
  OpenSocketOptions,
  SocketMessage,
  SubscribeRequest,
} from './open-socket.js';
export type {
  SocketEnd,
  WebSocketConstructor,
  WebSocketLike,
  WebSocketSettings,
} from './web-socket.js';
export type { AepEvent, WireEvent } from '@aepkit/envelope';
