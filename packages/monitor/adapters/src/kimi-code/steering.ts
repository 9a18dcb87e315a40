import { denyCall, type Steering } from '@aepkit/adapter-kit';

/** How to stop Kimi Code. Read by the collector. */
export const steering: Steering = {
  // No output of a hook ends a turn. A timeout as long as a pause would turn all hooks off.
  pausePoints: { PreToolUse: { deny: denyCall } },
  // At a permission prompt, the first Esc only denies the call.
  stopKeys: () => ['Escape'],
};
