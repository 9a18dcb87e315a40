export type { Login, User } from '@aepkit/access';
export type { Logger } from './logger.js';
export { type AepServer, createServer, type ServerOptions } from './server.js';
export type { ServerTransport } from './transport.js';
