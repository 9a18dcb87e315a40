export { JsonlReader, readJsonl } from './reader.js';
export { logPath, JsonlLog, JsonlWriter, JsonlOutput, JsonlWriteError } from './writer.js';
export { followJsonl, JsonlFollowError } from './follow.js';

export type {
  ByteSource,
  JsonlInvalidCode,
  JsonlItem,
  JsonlLineRange,
  JsonlReaderOptions,
} from './reader.js';
export type {
  FsyncPolicy,
  JsonlAppender,
  JsonlCommonOptions,
  JsonlLogOptions,
  JsonlWriterOptions,
  JsonlOutputOptions,
  Sendable,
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
