import {
  DENY_CALL,
  END_TURN,
  type Keystroke,
  type Screen,
  type Steering,
} from '@aepkit/adapter-kit';

import { readInput, toText } from './replies.js';

/** The chord that stops background subagents, and the same again to confirm. */
const STOP_SUBAGENTS: readonly Keystroke[] = ['C-x', 'C-k', 'C-x', 'C-k'];
/** The footer while something runs in the background. */
const SUBAGENT_HINT = /· (?:↓ to manage|\/tasks to see subagents)/;

/** How Claude Code can be stopped and paused. Read by the collector. */
export const steering: Steering = {
  pausePoints: {
    // Without the denial, Claude Code runs the call first, and stops afterwards.
    PreToolUse: { pauses: true, stop: { ...END_TURN, ...DENY_CALL } },
    // This hook comes before the next request to the model.
    PostToolBatch: { stop: END_TURN },
  },
  // SIGINT would end the whole session.
  stopKeys,
};

/** Esc may only leave vim's insert mode or close a view, and never reaches background subagents. */
function stopKeys(screen: Screen, attempt: number): readonly Keystroke[] {
  // Away from the input, the chord could hit an external editor.
  if (readInput(screen) === undefined) return ['Escape'];
  const hasSubagents = screen.lines.some((cells) => SUBAGENT_HINT.test(toText(cells)));
  // The hint can be missing, so the chord gets its turn in any case.
  return attempt % 3 === (hasSubagents ? 0 : 2) ? STOP_SUBAGENTS : ['Escape'];
}
