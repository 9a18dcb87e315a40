export { AGENT_LOG_NAME, decodeName, encodeName, LOG_EXTENSION, logPath, MAX_NAME_LENGTH } from './file-names.js';
export { JsonlLog, JsonlWriter } from './jsonl-writer.js';
export { JsonlOutput } from './jsonl-output.js';
export { JsonlWriteError } from './errors.js';
export { nodeFileSystem } from './file-system.js';

export type { FileInfo, JsonlFile, JsonlFileSystem } from './file-system.js';
export type { FsyncPolicy, JsonlCommonOptions, JsonlLogOptions, JsonlRotation, JsonlWriterOptions } from './writer-options.js';
export type { JsonlLogStats } from './jsonl-writer.js';
export type { JsonlOutputOptions, Writable } from './jsonl-output.js';
export type { JsonlWriteErrorCode, JsonlWriteErrorDetails } from './errors.js';
export type { JsonlWriterStats } from './log-file.js';
