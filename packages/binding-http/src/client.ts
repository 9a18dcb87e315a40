export { discover } from './discover.js';
export { DiscoverError, HttpEmitError } from './client-errors.js';
export { HttpEmitter } from './http-emitter.js';

export type { DiscoveredEndpoints, DiscoverOptions, Discovery } from './discover.js';
export type { FetchLike } from '@aepkit/utils/http';
export type { HttpEmitterOptions, HttpRetry, Receipt, SendOptions } from './http-emitter.js';
export type {
  DiscoverErrorCode,
  HttpEmitErrorCode,
  HttpEmitErrorDetails,
} from './client-errors.js';
