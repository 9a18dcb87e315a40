// Presses keys in the pane of an agent.
import { run } from './agent-terminal.js';
import type { TmuxPane } from './tmux-pane.js';

/** Returns whether a key would reach the program in a pane, and no other. Never rejects. */
export async function acceptsKeystrokes({ id, tmux }: TmuxPane): Promise<boolean> {
  try {
    const state = await tmux('display-message', '-p', '-t', id, '#{pane_synchronized} #{pane_tty}');
    const [isSynchronized, device = ''] = state.trim().split(' ');
    // With `synchronize-panes`, tmux sends a key to all panes of the window.
    if (isSynchronized === '1') return false;
    // A program that does not read single keys, such as a script, would leave them to the shell.
    const modes = await run('stty', [process.platform === 'linux' ? '-F' : '-f', device, '-a']);
    return modes.includes('-icanon');
  } catch {
    return false;
  }
}

/**
 * Presses a key by its name in tmux, such as `Escape`. Check {@link acceptsKeystrokes} first.
 * Rejects if tmux fails.
 */
export async function sendKeystroke({ id, tmux }: TmuxPane, key: string): Promise<void> {
  // While a person scrolls, tmux itself would take the key. Before 3.2, it lacks this flag.
  await tmux('copy-mode', '-q', '-t', id).catch(() => undefined);
  await tmux('send-keys', '-t', id, key);
}
