// Helpers for whole folders of logs (AEP-0003 §3.1). Node only.
export { JsonlLogsError } from './errors.js';
export { findLogs } from './logs/find-logs.js';
export { followLogs } from './logs/follow-logs.js';
export { isLogPositions } from './logs/log-cursor.js';
export { mergeByTime, readLines } from './logs/read-lines.js';
export { writeLogs } from './logs/write-logs.js';

export type { JsonlLogsErrorCode } from './errors.js';
export type { LogFiles } from './logs/find-logs.js';
export type { FollowLogsOptions, LogNote } from './logs/follow-logs.js';
export type { LogPositions, LogPositionStore } from './logs/log-cursor.js';
export type { Line, ReadLinesOptions } from './logs/read-lines.js';
export type { Leftover, WriteLogsOptions } from './logs/write-logs.js';
