export { AGENT_LOG_NAME, isRotatedName, LOG_EXTENSION, logPath } from './file-names.js';
export { JsonlLog, JsonlWriter } from './jsonl-writer.js';
export { JsonlOutput } from './jsonl-output.js';
export { JsonlWriteError } from './errors.js';

export type {
  FsyncPolicy,
  JsonlCommonOptions,
  JsonlLogOptions,
  JsonlWriterOptions,
} from './writer-options.js';
export type { JsonlOutputOptions, Writable } from './jsonl-output.js';
export type { JsonlWriteErrorCode } from './errors.js';
