import { denyCall, type Steering } from '@aepkit/adapter-kit';

import { server } from './server.js';

/** How Codex can be stopped and paused. Read by the collector. */
export const steering: Steering = {
  // No output of a hook ends a turn.
  pausePoints: { PreToolUse: { pauses: true, deny: denyCall } },
  stopKeys: () => ['Escape'],
  server,
};

/** The flags that can come before a subcommand, and whose value is the next word. */
const FLAG_WITH_VALUE =
  /^(?:-[acCimps]|--(?:add-dir|ask-for-approval|cd|config|disable|enable|image|local-provider|model|profile|sandbox))$/;

/** Returns whether the arguments are those of `codex exec`. Its hooks get no other sign of that. */
export function isScript(args: readonly string[]): boolean {
  const subcommand = args.find(
    (word, index) => !word.startsWith('-') && !FLAG_WITH_VALUE.test(args[index - 1] ?? ''),
  );
  return subcommand === 'exec' || subcommand === 'e';
}
