export { FileLogError } from './errors.js';
export { openFileLog } from './file-log.js';

export type { FileLog, FileLogOptions } from './file-log.js';
