export { WeidaError } from './errors.js';
export { connect } from './peer.js';
export { serve } from './server.js';
export { unixAddress } from './transport/address.js';

export type { ConnectOptions, Status } from './dialer.js';
export type { Authorize } from './endpoints.js';
export type { WeidaErrorCode } from './errors.js';
export type { Messages } from './inbox.js';
export type { Message, ReadOptions } from './message.js';
export type { CommonOptions, Limits } from './options.js';
export type { Metadata, Payload } from './payload.js';
export type { CallOptions, Peer, PushOptions } from './peer.js';
export type { Publisher } from './publisher.js';
export type { IncomingRequest, RequestHandler } from './replier.js';
export type { ServeOptions, Server } from './server.js';
export type { Subscription } from './subscription.js';
export type { PeerIdentity } from './transport/link.js';
