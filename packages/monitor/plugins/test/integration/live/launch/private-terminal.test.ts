import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

import { findProgram } from '@aepkit/agents/installation/programs';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { loadStartableAgents, startAgent } from '../../../../src/live/launch/start-agent.js';
import {
  checkTmux,
  closePrivateTerminal,
  listPrivateTerminals,
  readPrivateTerminal,
} from '../../../../src/live/terminal/private-terminal.js';
import { tmux } from '../../../../src/live/terminal/tmux.js';
import { createHome, SLOW, write } from '../../../live/launch/machine.js';

async function start(data: string, folder: string, env: object = {}): Promise<string> {
  const agent = (await loadStartableAgents()).find(({ name }) => name === 'claude-code')!;
  return await startAgent(data, agent, {
    folder,
    env: { ...process.env, ...env },
  });
}

it('each agent gets the whole environment of its caller, and no tmux settings', SLOW, async () => {
  const { home, data, shop, started } = await createHome();
  write(join(home, '.tmux.conf'), 'set-environment -g FROM_CONFIG 1');
  const own = { VIRTUAL_ENV: `${shop}/.venv`, PATH: `${shop}/.venv/bin:${process.env.PATH}` };
  await start(data, shop, { ...own, ONLY_FIRST: '1' });
  const first = await started(0);
  await start(data, shop);
  const second = await started(1);
  expect(first).toMatchObject({ args: [], cwd: shop, env: { ...own, COLORTERM: 'truecolor' } });
  expect([first.env.FROM_CONFIG, second.env.ONLY_FIRST]).toEqual([undefined, undefined]);
});

it('keys, clicks, pastes and colors pass through, also inside another tmux', SLOW, async () => {
  const { home, data, shop, started, input } = await createHome();
  const socket = await start(data, shop);
  const agent = await started();
  const device = (await tmux(socket, 'display-message', '-p', '#{pane_tty}')).trim();
  write(device, '\x1b[?1000h\x1b[?1006h\x1b[9;1H\x1b[38;2;1;2;3mtinted\x1b[m');

  const outer = join(home, 'outer');
  const attach = ['env', '-u', 'TMUX', 'tmux', '-T', 'RGB', '-S', socket, 'attach'];
  await tmux(outer, '-f', '/dev/null', 'new-session', '-d', ...attach);
  onTestFinished(async () => void (await tmux(outer, 'kill-server').catch(() => '')));
  const capture = () => tmux(outer, 'capture-pane', '-p', '-e');
  await vi.waitFor(async () => expect(await capture()).toMatch(/2;1;2;3mtinted\S*\s*$/), SLOW);

  // Ctrl-B, Shift-Enter, Shift-Tab, a click, a paste and Esc.
  const keys = ['\x02', '\x1b[13;2u', '\x1b[Z', '\x1b[<0;5;5M', '\x1b[200~a\x1b[201~', '\x1b'];
  for (const [index, key] of keys.entries()) {
    await tmux(outer, 'send-keys', '-l', key);
    await vi.waitFor(() => expect(input(agent)).toBe(keys.slice(0, index + 1).join('')), SLOW);
  }

  await tmux(outer, 'kill-server');
  const isAttached = async () => (await readPrivateTerminal(socket))?.isAttached;
  await vi.waitFor(async () => expect(await isAttached()).toBe(false), SLOW);
});

it('a sandbox that can read every file and use sockets cannot reach it', SLOW, async () => {
  needs('/proc');
  const inSandbox = (...command: string[]) =>
    spawnSync('bwrap', ['--ro-bind', '/', '/', '--dev', '/dev', '--unshare-user', ...command]);
  skipUnless(inSandbox('true').status === 0, 'needs bubblewrap. .ci/run installs it');
  const { home, data, shop } = await createHome();
  const ordinary = join(home, 'ordinary');
  await tmux(ordinary, '-f', '/dev/null', 'new-session', '-d', 'cat');
  onTestFinished(async () => void (await tmux(ordinary, 'kill-server')));

  const reaches = (socket: string) =>
    inSandbox('tmux', '-S', socket, 'send-keys', 'y').status === 0;
  expect([reaches(ordinary), reaches(await start(data, shop))]).toEqual([true, false]);
});

it('a sandbox cannot find the socket while its server is starting', SLOW, async () => {
  needs('/proc');
  const sandbox = '--ro-bind / / --dev /dev --unshare-user --cap-drop ALL';
  const hasSandbox = spawnSync('bwrap', [...sandbox.split(' '), 'true']).status === 0;
  skipUnless(hasSandbox, 'needs bubblewrap. .ci/run installs it');
  const { home, data, shop, started } = await createHome();
  const search = `bwrap ${sandbox} find -L '${data}' -type s > ~/found 2> /dev/null`;
  const real = `'${findProgram('tmux')}' "$@"`;
  const script = `case "$*" in *start-server*) ${real}; ${search}; exit 0 ;; esac; exec ${real}`;
  write(join(home, 'bin/tmux'), `#!/bin/sh\n${script}\n`);
  const socket = await start(data, shop);
  expect(readFileSync(join(home, 'found'), 'utf8')).toBe('');
  expect((await started()).env.TMUX?.split(',')[0]).toBe(socket);
});

it('no agent starts if its folder has become a link at the last moment', SLOW, async () => {
  const { home, data, shop, starts } = await createHome();
  symlinkSync(shop, join(home, 'link'));
  const socket = await start(data, join(home, 'link'));
  await vi.waitUntil(async () => (await readPrivateTerminal(socket))?.exitCode, SLOW);
  await tmux(socket, 'kill-server');
  expect(starts()).toEqual([]);
});

it("passes on the person's flags unchanged", SLOW, async () => {
  const { data, shop, started } = await createHome();
  const [agent] = await loadStartableAgents();
  const args = ['--model', ';', 'a;', 'b\\;', '', '#{pid} $HOME'];
  const options = { folder: shop, env: process.env, args };
  await startAgent(data, agent!, options);
  expect((await started(0)).args).toEqual(args);
});

it('never connects through a link whose process id has been reused', SLOW, async () => {
  needs('/proc');
  const { home, data, shop, started } = await createHome();
  const socket = await start(data, shop);
  const { pid } = await started();
  onTestFinished(() => void process.kill(pid));
  const holder = `${socket}.holder`;
  write(holder, readFileSync(holder, 'utf8').replace(/\d+$/, '1'));
  write(join(home, 'bin/tmux'), '#!/bin/sh\ntouch ~/connected\n');
  expect(await listPrivateTerminals(data)).toEqual([]);
  expect(await readPrivateTerminal(socket)).toBeUndefined();
  await closePrivateTerminal(socket);
  expect(existsSync(join(home, 'connected'))).toBe(false);
});

it.for([0, 3])('an agent continues after Ctrl-Z, and exits with %i', SLOW, async (code) => {
  const { home, data, shop } = await createHome();
  const script = `trap 'exit ${code}' CONT; kill -TSTP 0; read never`;
  write(join(home, 'bin/claude'), `#!/bin/sh\n${script}\n`);
  const socket = await start(data, shop);
  const read = async () => ((await readPrivateTerminal(socket)) ?? { exitCode: 0 }).exitCode;
  await expect.poll(read, SLOW).toBe(code);
  await closePrivateTerminal(socket);
});

it('says how to get a newer tmux', async () => {
  const { home } = await createHome();
  write(join(home, 'bin/tmux'), '#!/bin/sh\necho tmux 3.1c');
  expect(await checkTmux()).toMatch(/tmux 3\.2 or later.* install tmux$/);
});
