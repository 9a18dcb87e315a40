export { JsonlReader, readJsonl, LineReader } from './reader.js';
export {
  decodeName,
  encodeName,
  LOG_EXTENSION,
  logPath,
  JsonlLog,
  JsonlWriter,
  JsonlOutput,
  JsonlWriteError,
} from './writer.js';
export { followJsonl, JsonlFollowError } from './follow.js';
export {
  JsonlLogsError,
  findLogs,
  followLogs,
  isLogPositions,
  mergeByTime,
  readLines,
  writeLogs,
} from './logs.js';

export type {
  ByteSource,
  JsonlBadCode,
  JsonlItem,
  JsonlLineRange,
  JsonlReaderOptions,
  LineItem,
  LineReaderOptions,
} from './reader.js';
export type {
  FsyncPolicy,
  JsonlCommonOptions,
  JsonlLogOptions,
  JsonlRotation,
  JsonlWriterOptions,
  JsonlOutputOptions,
  Writable,
  JsonlWriteErrorCode,
} from './writer.js';
export type {
  FollowedLine,
  FollowItem,
  FollowNote,
  FollowOptions,
  JsonlPosition,
  JsonlFollowErrorCode,
  JsonlFollower,
} from './follow.js';
export type {
  JsonlLogsErrorCode,
  LogFiles,
  FollowLogsOptions,
  LogNote,
  LogPositions,
  LogPositionStore,
  Line,
  ReadLinesOptions,
  Leftover,
  WriteLogsOptions,
} from './logs.js';
