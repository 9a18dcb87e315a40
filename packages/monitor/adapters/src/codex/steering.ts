import { denyCall, type Steering } from '../kit/index.js';
import { server } from './server.js';

export const steering: Steering = {
  // No hook output can end a turn.
  pausePoints: { PreToolUse: { pauses: true, deny: denyCall } },
  stopKeys: () => ['Escape'],
  killCommand: '/stop',
  server,
};

/** Flags that can precede a subcommand, and that take the next word as their value. */
const FLAG_WITH_VALUE =
  /^(?:-[acCimps]|--(?:add-dir|ask-for-approval|cd|config|disable|enable|image|local-provider|model|profile|sandbox))$/;

/** Detects `codex exec` and `codex review` from the arguments, since hooks get no other sign. */
export function isScript(args: readonly string[]): boolean {
  const subcommand = args.find(
    (word, index) => !word.startsWith('-') && !FLAG_WITH_VALUE.test(args[index - 1] ?? ''),
  );
  return ['exec', 'e', 'review'].includes(subcommand ?? '');
}
