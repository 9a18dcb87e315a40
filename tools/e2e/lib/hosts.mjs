// The terminals that can host an agent. Each is started inside of tmux, so aepkit also has to tell
// which of two nested terminals has the agent's pane.
import { execFile } from 'node:child_process';
import { chmodSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { write } from './files.mjs';
import { SkippedScenario } from './wait.mjs';

const KITTY_KEYS = { Enter: '\r', Escape: '\x1b' };
const WITH_DISPLAY = `Xvfb -displayfd 3 -nolisten tcp -nolisten unix -terminate 3>"$HOME/display" &
until [ -s "$HOME/display" ]; do sleep 0.1; done
DISPLAY=:$(cat "$HOME/display") exec "$@"`;

function findProgram(name, env) {
  const files = env.PATH.split(':').map((folder) => join(folder, name));
  const file = files.find((each) => existsSync(each));
  if (file === undefined) throw new SkippedScenario(`needs ${name}, which .ci/run installs`);
  return file;
}

/**
 * By name: returns the `command` that starts an agent in that terminal. If tmux can't see into it,
 * also returns `capture`, `press` and `paste`.
 */
export const HOSTS = {
  tmux: (command) => ({ command }),

  zellij([program, ...args], env) {
    // aepkit runs only programs from where an installer would put them.
    const launcher = join(env.HOME, 'bin/zellij');
    write(launcher, `#!/bin/sh\nexec '${findProgram('zellij', env)}' "$@"\n`);
    chmodSync(launcher, 0o755);
    const folder = join(env.HOME, '.config/zellij');
    write(join(folder, 'config.kdl'), 'show_startup_tips false\nshow_release_notes false\n');
    const words = args.map((word) => JSON.stringify(word)).join(' ');
    const pane = `pane command="${program}" {\nargs ${words}\n}`;
    write(join(folder, 'layouts/default.kdl'), `layout {\n${pane}\n}\n`);
    return { command: ['zellij', '--session', 'shop'] };
  },

  kitty(command, env) {
    findProgram('Xvfb', env);
    const kitty = findProgram('kitty', env);
    const socket = `unix:${join(env.HOME, 'kitty')}`;
    const settings = [
      'allow_remote_control=socket-only',
      'remember_window_size=no',
      'initial_window_width=80c',
      'initial_window_height=24c',
    ].flatMap((setting) => ['-o', setting]);
    async function remote(words, input = '') {
      const run = promisify(execFile)(kitty, ['@', '--to', socket, ...words], { env });
      run.child.stdin.end(input);
      return (await run).stdout;
    }
    const send = (bytes) => remote(['send-text', '--stdin'], bytes);
    const start = [kitty, ...settings, '--listen-on', socket, ...command];
    return {
      command: ['sh', '-c', WITH_DISPLAY, 'sh', ...start],
      capture: () => remote(['get-text']),
      press: (keys) => send(keys.map((key) => KITTY_KEYS[key] ?? key).join('')),
      paste: (text) => send(`\x1b[200~${text}\x1b[201~`),
    };
  },
};
