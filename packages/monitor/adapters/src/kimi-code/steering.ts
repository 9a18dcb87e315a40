import { denyCall, type Steering } from '../kit/index.js';

export const steering: Steering = {
  // No hook output can end a turn, and a timeout long enough to pause would disable all hooks,
  // since Kimi Code accepts at most 10 minutes.
  pausePoints: { PreToolUse: { deny: denyCall } },
  // At a permission prompt, the first Esc only denies the call.
  stopKeys: () => ['Escape'],
};
