// QUIC (RFC 9000), from the bottom up: quinn.ts runs the WebAssembly module, an endpoint attaches
// it to a UDP socket, and a connection carries streams.
export { QuicClient } from './client.js';
export { QuicError } from './errors.js';
export { createIdentity, loadIdentity } from './identity.js';
export { isAvailable } from './quinn.js';
export { listen } from './server.js';

export type { ClientOptions } from './client.js';
export type { QuicConnection } from './connection.js';
export type { QuicErrorCode } from './errors.js';
export type { Identity } from './identity.js';
export type { Limits } from './limits.js';
export type { ListenOptions, QuicServer } from './server.js';
export type { QuicStream, StreamKind } from './stream.js';
