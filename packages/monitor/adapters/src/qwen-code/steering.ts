import { denyCall, type Steering } from '../kit/index.js';

export const steering: Steering = {
  // There's no `stop`, because `continue: false` only skips the call.
  pausePoints: { PreToolUse: { pauses: true, deny: denyCall } },
};
