// `@aepkit/binding-ws/client`: one socket, and the frames. It also runs in browsers.
export { decodeMessage } from '../decode-message.js';
export { encodeFrame } from '../frame.js';
export { openSocket } from './open-socket.js';
export { SocketError } from './socket-error.js';

export type { DecodedMessage } from '../decode-message.js';
export type { ErrorFrame, Frame, HelloFrame, PingFrame, SubscribeFrame } from '../frame.js';
export type { InvalidMessage, InvalidMessageCode } from '../invalid-message.js';
export type { ClientHello, EndpointHello, SocketFailure } from './client-socket.js';
export type { SocketMessage } from './inbox.js';
export type { OpenSocket, OpenSocketOptions } from './open-socket.js';
export type {
  SocketEnd,
  WebSocketConstructor,
  WebSocketLike,
  WebSocketSettings,
} from './web-socket.js';
export type { SubscribeRequest } from '@aepkit/binding';
export type { AepEvent, WireEvent } from '@aepkit/envelope';
