import { DENY_CALL, END_TURN, type Steering } from '@aepkit/adapter-kit';

/** How Claude Code can be stopped and paused. Read by the collector. */
export const steering: Steering = {
  pausePoints: {
    // Without the denial, Claude Code runs the call first, and stops afterwards.
    PreToolUse: { pauses: true, stop: { ...END_TURN, ...DENY_CALL } },
    // This hook comes before the next request to the model.
    PostToolBatch: { stop: END_TURN },
  },
  // SIGINT would end the whole session.
  stopKeystroke: 'Escape',
};
