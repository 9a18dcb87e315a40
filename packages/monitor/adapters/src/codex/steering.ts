import { DENY_CALL, own, type Steering } from '@aepkit/adapter-kit';
import { elementsOf } from '@aepkit/utils';

/** How Codex can be stopped and paused. Read by the collector. */
export const steering: Steering = {
  // No output of a hook ends a turn.
  pausePoints: { PreToolUse: { pauses: true, deny: DENY_CALL } },
  stopKeys: () => ['Escape'],
  // By default, turns run in this shared server, and not in the terminal.
  server: {
    socket: 'app-server-control/app-server-control.sock',
    async runs(call, session) {
      await call('initialize', { clientInfo: { name: 'aepkit', version: '1' } });
      const threads = await call('thread/loaded/list', {});
      return elementsOf(own(threads, 'data')).includes(session);
    },
    stop: (call, threadId, turnId) => call('turn/interrupt', { threadId, turnId }),
  },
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
