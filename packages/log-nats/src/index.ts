export { type Deletion, LogError, type LogErrorCode } from '@aepkit/hub/durable';
export { type NatsLog, openNatsLog } from './open-log.js';
export type { NatsLogOptions } from './options.js';
