export { bodyReader } from './body-reader.js';
export { receiveEvents } from './receive.js';
export { RouteError } from '@aepkit/binding';

export type { BodyReader, BodyReaderOptions } from './body-reader.js';
export type { ReceiveOptions } from './receive.js';
export type { WireEvent } from '@aepkit/envelope';
