export { Broker } from './broker.js';
export { consume } from './consume.js';

export type { QueueOptions, QueueStats } from './broker.js';
export type { ConsumeOptions, Delivery } from './consume.js';
