export { CLOSE_CODES } from '../close-codes.js';
export { ClientSocket, SOCKET_LIMITS, type SocketEvents } from './client-socket.js';
