import { denyCall, type Steering } from '@aepkit/adapter-kit';

/** How Qwen Code can be paused. Read by the collector. */
export const steering: Steering = {
  // With `continue: false`, it only skips the call, and its turn continues.
  pausePoints: { PreToolUse: { pauses: true, deny: denyCall } },
};
