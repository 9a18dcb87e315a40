export { receiveEvents } from './receive.js';
export { RouteError } from '@aepkit/binding';

export type { ReceiveOptions } from './receive.js';
export type { WireEvent } from '@aepkit/envelope';
