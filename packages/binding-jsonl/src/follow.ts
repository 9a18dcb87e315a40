// `@aepkit/binding-jsonl/follow`: reads a file as it grows and is rotated.
export { JsonlFollowError } from './errors.js';
export { followJsonl } from './follow-jsonl.js';

export type { JsonlFollowErrorCode } from './errors.js';
export type { JsonlFollower } from './follow-jsonl.js';
export type { FollowOptions, ListSiblings } from './follow-options.js';
export type {
  FollowedLine,
  FollowItem,
  FollowNote,
  JsonlInvalidCode,
  JsonlItem,
  JsonlLineRange,
} from './items.js';
export type { JsonlPosition } from './position.js';
