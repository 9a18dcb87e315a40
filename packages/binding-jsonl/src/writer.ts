// `@aepkit/binding-jsonl/writer`: appends Events to files and streams.
export { logPath } from './file-names.js';
export { JsonlLog } from './jsonl-log.js';
export { JsonlWriter } from './jsonl-writer.js';
export { JsonlOutput } from './jsonl-output.js';
export { JsonlWriteError } from './errors.js';

export type { JsonlAppender } from './appender.js';
export type {
  FsyncPolicy,
  JsonlCommonOptions,
  JsonlLogOptions,
  JsonlWriterOptions,
} from './writer-options.js';
export type { JsonlOutputOptions } from './jsonl-output.js';
export type { Sendable } from '@aepkit/envelope';
export type { JsonlWriteErrorCode } from './errors.js';
