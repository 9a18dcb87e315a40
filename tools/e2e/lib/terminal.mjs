// A real agent in a tmux server of its own. Its screen is the truth.
import { execFile, execFileSync } from 'node:child_process';
import { promisify } from 'node:util';

import { HOSTS } from './hosts.mjs';
import { findProcesses, signal } from './processes.mjs';
import { poll, until } from './wait.mjs';

/** Time for a program to react to a key, before the key counts as lost. */
const KEY_MS = 4000;

/**
 * Starts `command` in a new tmux server, directly or in another `host` of hosts.mjs. `env` is its
 * whole environment.
 */
export async function openTerminal({ command, cwd, env, socket, log, host = 'tmux', isSmall }) {
  /** Runs commands of tmux, each a list of words. */
  async function tmux(...commands) {
    const words = commands.flatMap((each) => [';', ...each]).slice(1);
    const flags = ['-u', '-f', '/dev/null', '-S', socket];
    const { stdout } = await promisify(execFile)(findTmux(), [...flags, ...words], { env });
    return stdout;
  }

  const hosted = {
    capture: () => tmux(['capture-pane', '-p', '-J']),
    press: (keys) => tmux(['send-keys', ...keys]),
    paste: (text) => tmux(['set-buffer', '--', text], ['paste-buffer', '-p']),
    ...HOSTS[host](command, env),
  };
  const [columns, rows] = isSmall ? ['80', '24'] : ['120', '60'];
  const window = ['-x', columns, '-y', rows, '-c', cwd];
  const started = await tmux(
    ['start-server'],
    ['set', '-g', 'remain-on-exit', 'on'],
    ['set', '-s', 'escape-time', '0'],
    ['new-session', '-d', ...window, '-P', '-F', '#{pane_pid}', ...hosted.command],
  );
  const pid = Number(started);
  let lastScreen = '';

  const terminal = {
    /** The process that tmux has started. */
    pid,

    /** Runs commands on its tmux server, each a list of words. Returns their output. */
    tmux,

    /** The visible text, or the last one that was seen if the terminal is closed. */
    async screen() {
      lastScreen = await hosted.capture().catch(() => lastScreen);
      return lastScreen;
    },

    /** Whether the screen has a text or matches a pattern, now. */
    async has(text) {
      const screen = await terminal.screen();
      return typeof text === 'string' ? screen.includes(text) : text.test(screen);
    },

    waitFor: (text) => until(`the terminal shows ${text}`, () => terminal.has(text)),

    /** Waits until the screen matches a pattern, and returns the match from that very look. */
    read: (pattern) =>
      until(`the terminal shows ${pattern}`, async () => pattern.exec(await terminal.screen())),

    waitForNo: (text) =>
      until(`the terminal no longer shows ${text}`, async () => !(await terminal.has(text))),

    /** Presses keys by their names in tmux, such as Enter, Escape or Down. */
    async press(...keys) {
      await hosted.press(keys);
      log(`key ${keys.join(' ')}`);
    },

    /** Presses a key until `isDone`. Agents ignore keys in the first moment of a dialog. */
    pressUntil: (key, isDone) =>
      until(`the key ${key} has an effect`, async () => {
        await terminal.press(key);
        return poll(isDone, KEY_MS);
      }),

    /** Types a text without sending it. It is pasted, so that a later Enter is not part of it. */
    async type(text, shown = text) {
      await hosted.paste(text);
      log(`type ${text}`);
      await terminal.waitFor(shown);
    },

    /**
     * Ends the processes whose program matches with SIGKILL, as a crash or a lack of memory does.
     * Their children live on.
     */
    async kill(program) {
      const all = await findProcesses(env.HOME);
      log('kill -9');
      for (const each of all) {
        if (program.test(each.words[0])) signal(each.pid, 'SIGKILL');
      }
      await terminal.waitForExit();
    },

    /** Closes the window. The agent gets SIGHUP. */
    async hangUp() {
      await tmux(['kill-server']);
      log('terminal closed');
      await terminal.waitForExit();
    },

    waitForExit: () =>
      until('the agent has exited', async () => {
        const all = await findProcesses(env.HOME);
        return all.every((each) => each.pid !== pid);
      }),
  };
  return terminal;
}

let tmuxFile;

/** Looks on our own PATH, since a scenario may plant a false tmux on the agent's. */
function findTmux() {
  tmuxFile ??= execFileSync('sh', ['-c', 'command -v tmux'], { encoding: 'utf8' }).trim();
  return tmuxFile;
}
