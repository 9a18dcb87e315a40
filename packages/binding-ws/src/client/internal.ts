export { CLOSE_CODES } from '../close-codes.js';
export {
  ClientSocket,
  SOCKET_LIMITS,
  type SocketEvents,
  type SocketFailure,
} from './client-socket.js';
