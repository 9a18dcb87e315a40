export { markText, type Segment, toMarkedString } from './mark-text.js';
export { BLOCK_TYPES, describeBlocks, describeObstacle, OBSTACLES } from './preview.js';
export { withRealText } from './real-text.js';
export { ACCEPT_EDITS, ALWAYS_ALLOW, findRule, formatRule, isAllowing } from './rule.js';
export {
  findAllowProblem,
  HAS_DETOURS,
  LEAVES_PROJECT,
  LEAVES_SANDBOX,
  listWarnings,
  MAY_HAVE_WARNING,
} from './shown-in.js';
export { keepWordOrder, mayBeCommand, splitAtRightToLeftWords } from './word-order.js';

export type { Block, BlockType, Detour, Excerpt, Obstacle, Preview } from './preview.js';
export type { Rule } from './rule.js';
