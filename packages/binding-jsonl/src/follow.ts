export { followJsonl } from './follow-jsonl.js';
export { JsonlFollowError } from './errors.js';
export { isRotatedName } from './file-names.js';
export { nodeFileSystem } from './file-system.js';

export type { DirectoryWatch } from './watcher.js';
export type { FileInfo, JsonlFile, JsonlFileSystem } from './file-system.js';
export type { FollowedLine, FollowItem, FollowNote, FollowOptions, JsonlPosition } from './follow-options.js';
export type { JsonlBad, JsonlBadCode, JsonlBlank, JsonlEvent, JsonlItem, JsonlLineRange, JsonlNote, JsonlSkippedVersion, JsonlTail } from './jsonl-item.js';
export type { JsonlFollowErrorCode } from './errors.js';
export type { JsonlFollower } from './follow-jsonl.js';
