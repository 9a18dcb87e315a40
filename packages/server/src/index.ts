export type { Log } from './log.js';
export { type AepServer, createServer, type ServerOptions } from './server.js';
