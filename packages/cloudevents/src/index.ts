export { CloudEventError, fromCloudEvent, splitBatch } from './from-cloud-event.js';
export type { MappingOptions } from './members.js';
export { toCloudEvent } from './to-cloud-event.js';
export type { WireEvent } from '@aepkit/envelope';
