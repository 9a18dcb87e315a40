export { Broker } from './broker.js';
export { consume } from './consume.js';

export type { QueueOptions } from './broker.js';
export type { ConsumeOptions, Delivery } from './consume.js';
export type { QueueStats } from './queue.js';
