import {
  denyCall,
  END_TURN,
  type Keystroke,
  type Screen,
  type Steering,
  STOP_REASON,
} from '../kit/index.js';
import { cellText } from '../shared.js';
import { readInput } from './replies.js';

/** The chord that stops background subagents, repeated to confirm. */
const STOP_SUBAGENTS: readonly Keystroke[] = ['C-x', 'C-k', 'C-x', 'C-k'];
/** The footer while something runs in the background. */
const BACKGROUND_HINT = /· (?:↓ to manage|\/tasks to see subagents)/;
/** Beside a subagent, these are counted as "background tasks" instead. */
const ONLY_COMMANDS = /· \d+ (?:shell|monitor)s?\b/;

export const steering: Steering = {
  pausePoints: {
    // Without the denial, Claude Code runs the call first, and stops afterwards.
    PreToolUse: { pauses: true, stop: { ...END_TURN, ...denyCall(STOP_REASON) }, deny: denyCall },
    // This hook comes before the next request to the model.
    PostToolBatch: { stop: END_TURN },
  },
  limitWaitMs: 24 * 3_600_000,
  // SIGINT would end the whole session.
  stopKeys,
  quitsOnSigterm: true,
};

/** Esc might just leave vim's insert mode or close a view, and never stops background subagents. */
function stopKeys(screen: Screen, attempt: number): readonly Keystroke[] {
  const texts = screen.lines.map(cellText);
  const footer = texts.slice(texts.findLastIndex((text) => text.startsWith('─')) + 1);
  if (footer.some((text) => BACKGROUND_HINT.test(text) && !ONLY_COMMANDS.test(text))) {
    return attempt % 2 === 0 ? STOP_SUBAGENTS : ['Escape'];
  }
  // The hint can be missing, but the chord is only safe at the input, not in an editor or a list.
  return attempt % 3 === 2 && readInput(screen) !== undefined ? STOP_SUBAGENTS : ['Escape'];
}
