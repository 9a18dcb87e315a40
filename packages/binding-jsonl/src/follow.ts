export { followJsonl } from './follow-jsonl.js';
export { isJsonlPosition } from './follow-options.js';
export { JsonlFollowError } from './errors.js';

export type {
  FollowedLine,
  FollowItem,
  FollowNote,
  FollowOptions,
  JsonlPosition,
  ListSiblings,
} from './follow-options.js';
export type { JsonlBadCode, JsonlItem, JsonlLineRange } from './jsonl-reader.js';
export type { JsonlFollowErrorCode } from './errors.js';
export type { JsonlFollower } from './follow-jsonl.js';
