import { denyCall, type Steering } from '@aepkit/adapter-kit';

export const steering: Steering = {
  // There's no `stop`, because `continue: false` only skips the call.
  pausePoints: { PreToolUse: { pauses: true, deny: denyCall } },
};
