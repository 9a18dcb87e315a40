export { type Deletion, LogError, type LogErrorCode } from '@aepkit/hub/durable';
export { openFileLog } from './file-log.js';

export type { FileLog, FileLogOptions } from './file-log.js';
