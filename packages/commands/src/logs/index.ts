// `@aepkit/commands/logs`: whole folders of logs (AEP-0003 §3.1), which the collector follows too.
export { JsonlLogsError } from './errors.js';
export { findLogs } from './find-logs.js';
export { followLogs } from './follow-logs.js';
export { isLogPositions } from './log-cursor.js';
export { mergeByTime, readLines } from './read-lines.js';
export { writeLogs } from './write-logs.js';

export type { JsonlLogsErrorCode } from './errors.js';
export type { LogFiles } from './find-logs.js';
export type { FollowLogsOptions, LogNote } from './follow-logs.js';
export type { LogPositions, LogPositionStore } from './log-cursor.js';
export type { Line, ReadLinesOptions } from './read-lines.js';
export type { Leftover, WriteLogsOptions } from './write-logs.js';
