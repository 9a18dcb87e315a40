export { bodyReader } from './read-body.js';
export { receiveEvents } from './receive.js';
export { RouteError } from '@aepkit/binding';

export type { BodyReader, BodyReaderOptions } from './read-body.js';
export type { ReceiveOptions } from './receive.js';
export type { WireEvent } from '@aepkit/envelope';
