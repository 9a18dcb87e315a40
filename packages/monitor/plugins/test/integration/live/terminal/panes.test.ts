// The same demands on each real terminal. `cat` stands in for the agent, and records its input.
import { execFile, spawn, spawnSync } from 'node:child_process';
import { glob, mkdir, readFile, rename, symlink, truncate, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';

import { findAgentProcess, parseProcess, processScope } from '@aepkit/agents/process';
import { tempDir } from '@aepkit/testkit';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { findPane } from '../../../../src/live/terminal/find-pane.js';
import type { Pane } from '../../../../src/live/terminal/pane.js';
import { fakePrograms } from '../../../live/fakes.js';

const SLOW = { timeout: 90_000 };
/** Gives up before the test does, so that a failure says what it was waiting for. */
const WAIT = { timeout: 45_000 };
/** Asks for bracketed pastes, draws a faint word, and saves its id and its input under `$1`. */
const AGENT = String.raw`stty raw -echo; printf '\033[?2004h\r\n\033[38;5;244mready\033[m'
echo $$ > "$1.pid"; exec cat > "$1.input"`;
const WITH_DISPLAY = `Xvfb -displayfd 3 -nolisten tcp -nolisten unix -terminate 3> display &
until [ -s display ]; do sleep 0.1; done; DISPLAY=:$(cat display) exec "$@"`;

const locate = (name: string): string =>
  spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim();

async function createStage(...programs: string[]) {
  needs('the programs of Linux');
  const hasAll = ['tmux', 'ps', ...programs].every((name) => locate(name) !== '');
  skipUnless(hasAll, `needs ${['tmux', ...programs].join(' and ')}. .ci/run installs them`);
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  await writeFile(dir.file('agent'), AGENT);
  const env = {
    PATH: process.env.PATH,
    HOME: dir.path,
    XDG_RUNTIME_DIR: dir.path,
    SHELL: '/bin/sh',
  };
  const options = { cwd: dir.path, env };
  const run = async (program: string, ...args: string[]) =>
    (await promisify(execFile)(program, args, options)).stdout;
  const tmux = (...words: string[]) =>
    run('tmux', '-f', '/dev/null', '-S', dir.file('t'), ...words);

  async function findAgent(name: string) {
    const agent = await vi.waitFor(async () => {
      const pid = (await readFile(dir.file(`${name}.pid`), 'utf8')).trim();
      expect(await readFile(`/proc/${pid}/comm`, 'utf8')).toBe('cat\n');
      return findAgentProcess(`${pid}@${processScope()}`);
    }, WAIT);
    return {
      findPane: () => findPane(agent!),
      print: (text: string) => writeFile(`/proc/${parseProcess(agent!).pid}/fd/2`, text),
      input: () => readFile(dir.file(`${name}.input`), 'utf8'),
    };
  }
  async function startTmux(...command: string[]) {
    await tmux('new-session', '-d', ...command);
    onTestFinished(async () => void (await tmux('kill-server').catch(() => undefined)));
  }
  return { dir, options, run, tmux, startTmux, findAgent };
}

/** Each starts the agent `first`. `split` starts a command in a new, focused pane. */
const TERMINALS = {
  async tmux() {
    const stage = await createStage();
    await stage.startTmux('sh', 'agent', 'first');
    return { ...stage, split: (...command: string[]) => stage.tmux('split-window', ...command) };
  },

  async Zellij() {
    const stage = await createStage('zellij');
    const { dir, run } = stage;
    const file = locate('zellij');
    await fakePrograms({ zellij: `exec '${file}' "$@"` });
    await mkdir(dir.file('.config/zellij/layouts'), { recursive: true });
    const settings = 'show_startup_tips false\nshow_release_notes false\n';
    await writeFile(dir.file('.config/zellij/config.kdl'), settings);
    const layout = 'layout {\npane command="sh" {\nargs "agent" "first"\n}\n}\n';
    await writeFile(dir.file('.config/zellij/layouts/default.kdl'), layout);
    await stage.startTmux(file, '--session', 'work');
    const zellij = (...words: string[]) => run(file, '--session', 'work', ...words);
    onTestFinished(async () => void (await run(file, 'kill-all-sessions', '--yes')));
    return { ...stage, zellij, split: (...command: string[]) => zellij('run', '--', ...command) };
  },

  async kitty(control = 'socket-only') {
    const stage = await createStage('kitty', 'Xvfb');
    const socket = `unix:${stage.dir.file('kitty')}`;
    const kitty = ['kitty', '-o', `allow_remote_control=${control}`, '--listen-on', socket];
    const args = ['-c', WITH_DISPLAY, 'sh', ...kitty, 'sh', 'agent', 'first'];
    const child = spawn('sh', args, { ...stage.options, stdio: 'ignore', detached: true });
    onTestFinished(() => void process.kill(-child.pid!, 'SIGKILL'));
    const split = (...command: string[]) =>
      stage.run('kitty', '@', '--to', socket, 'launch', ...command);
    return { ...stage, socket, split };
  },
};

/** Waits until a pane can be typed into. */
function waitForPane(find: () => Promise<Pane | undefined>): Promise<Pane> {
  return vi.waitFor(async () => {
    const pane = await find();
    expect(await pane?.acceptsKeys()).toBe(true);
    return pane!;
  }, WAIT);
}

/** Up to 0.43, the socket's folder is named after the version. */
function isOldZellij({ terminal }: Pane): boolean {
  return /\/0\.\d+\.\d+\//.test(terminal.socket);
}

describe.for(['tmux', 'Zellij', 'kitty'] as const)('%s', (program) => {
  it(`in ${program}, only the agent's own pane is read and typed into`, SLOW, async () => {
    const { findAgent, split } = await TERMINALS[program]();
    const first = await findAgent('first');
    const pane = await waitForPane(first.findPane);
    expect(pane.terminal.program).toBe(program);

    // This one claims to be in the first pane.
    const claims = ['TMUX_PANE=%0', 'ZELLIJ_PANE_ID=0', 'KITTY_WINDOW_ID=1'].join(' ');
    await split('sh', '-c', `${claims} sh agent second; exit`);
    const second = await findAgent('second');
    const other = await waitForPane(second.findPane);
    expect(other.terminal.pane).not.toBe(pane.terminal.pane);

    await pane.focus();
    await first.print('\x1b]2;a | b\x07');
    const readTitle = async () => (await pane.read()).title;
    await expect.poll(readTitle, WAIT).toBe(program === 'Zellij' ? undefined : 'a | b');
    const seen = await pane.read();
    const text = seen.lines.map((cells) =>
      cells
        .map(({ char }) => char)
        .join('')
        .trim(),
    );
    expect(text).toContain('ready');
    expect([text.indexOf('ready'), undefined]).toContain(seen.cursorLine);
    const long = 'é'.repeat(10_000);
    await pane.paste(['--a $b\\n\n', long], seen);
    await pane.submit(seen);
    await pane.press(['Escape']);
    await pane.press(['C-x', 'C-k']);
    const expected = `\x1b[200~--a $b\\n\n\x1b[201~\x1b[200~${long}\x1b[201~\r\x1b\x18\x0b`;
    await expect.poll(first.input, WAIT).toBe(expected);
    expect(await second.input()).toBe('');
  });
});

it(
  'tmux pastes nothing once the cursor has moved, and sends no keys to synchronized panes',
  SLOW,
  async () => {
    const { findAgent, tmux } = await TERMINALS.tmux();
    const agent = await findAgent('first');
    const pane = await waitForPane(agent.findPane);
    expect(await pane.paste(['Go'], { ...(await pane.read()), cursor: '0:0:0:0' })).toBe(false);
    expect(await tmux('list-buffers')).toBe('');

    await tmux('set-option', '-w', 'synchronize-panes', 'on');
    expect(await pane.acceptsKeys()).toBe(false);
  },
);

it('a tmux pane that is scrolled back still gets a paste in brackets, and keys', SLOW, async () => {
  const { findAgent, tmux } = await TERMINALS.tmux();
  const agent = await findAgent('first');
  const pane = await waitForPane(agent.findPane);
  await tmux('copy-mode');
  await pane.paste(['a\tb'], await pane.read());
  await tmux('copy-mode');
  await pane.press(['Escape']);
  await expect.poll(agent.input).toBe('\x1b[200~a\tb\x1b[201~\x1b');
});

it('a failed tmux paste leaves no text in a buffer', SLOW, async () => {
  const { findAgent, tmux } = await TERMINALS.tmux();
  const pane = await waitForPane((await findAgent('first')).findPane);
  const snapshot = await pane.read();
  await tmux('set-option', '-s', 'command-alias[99]', 'paste-buffer=no-such-command');

  await expect(pane.paste(['secret', 'text'], snapshot)).rejects.toThrow();
  expect(await tmux('list-buffers')).toBe('');
});

it('a program that reads whole lines accepts no keys', SLOW, async () => {
  const { findAgent, split } = await TERMINALS.tmux();
  await split('sh', '-c', 'echo $$ > script.pid; exec cat');
  const pane = await (await findAgent('script')).findPane();
  expect(await pane?.acceptsKeys()).toBe(false);
});

it('Zellij never types into other panes, whatever has the focus or is claimed', SLOW, async () => {
  const { findAgent, split, zellij } = await TERMINALS.Zellij();
  const first = await findAgent('first');
  const pane = await waitForPane(first.findPane);
  const seen = await pane.read();
  await split('sh', 'agent', 'second');
  const second = await findAgent('second');
  await waitForPane(second.findPane);
  await pane.paste(['Go'], seen);

  await pane.focus();
  await zellij('action', 'toggle-active-sync-tab');
  // A newer Zellij addresses the pane, and so ignores both the focus and the synchronization.
  if (isOldZellij(pane)) await expect.poll(() => pane.acceptsKeys(), WAIT).toBe(false);
  await pane.submit(seen);
  expect(await second.input()).toBe('');

  await split('env', 'ZELLIJ_PANE_ID=0', 'sh', 'agent', 'third');
  expect(await (await findAgent('third')).findPane()).toBeUndefined();
});

it('a key waits while Zellij rewrites its metadata, but not forever', SLOW, async () => {
  const { dir, findAgent } = await TERMINALS.Zellij();
  const agent = await findAgent('first');
  const pane = await waitForPane(agent.findPane);
  skipUnless(isOldZellij(pane), 'needs Zellij 0.43 or older');
  const files = await Array.fromAsync(glob(dir.file('.cache/zellij/**/session-metadata.kdl')));
  const metadata = files[0]!;

  await truncate(metadata);
  await pane.press(['Escape']);
  await expect.poll(agent.input, WAIT).toBe('\x1b');

  // From now on it stays empty, as on a full disk.
  await symlink('/dev/null', dir.file('empty'));
  await rename(dir.file('empty'), metadata);
  await expect(pane.press(['Escape'])).rejects.toThrow('is incomplete');
});

it("an agent elsewhere gets no pane by naming kitty's socket", SLOW, async () => {
  const { findAgent, run, socket } = await TERMINALS.kitty();
  await findAgent('first');
  const claims = [`KITTY_LISTEN_ON=${socket}`, 'KITTY_WINDOW_ID=1'];
  const command = ['env', '-u', 'TMUX', ...claims, 'sh', 'agent', 'outside'];
  await run('tmux', '-f', '/dev/null', '-S', 't', 'new-session', '-d', ...command);
  onTestFinished(async () => void (await run('tmux', '-S', 't', 'kill-server')));
  expect(await (await findAgent('outside')).findPane()).toBeUndefined();
});

it('kitty without remote control has no pane', SLOW, async () => {
  const { findAgent } = await TERMINALS.kitty('no');
  expect(await (await findAgent('first')).findPane()).toBeUndefined();
});
