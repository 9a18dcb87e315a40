// A script stands in for tmux here. The real one is covered by the launch scenarios in tools/e2e.
import { once } from 'node:events';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';

import { ownerTokenFile, writeOwnerToken } from '@aepkit/access/internal/owner-token';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { beforeEach, expect, it, onTestFinished } from 'vitest';

import { fakeApi } from '../fake-api.js';
import { aepIn } from '../support.js';

/** The exit code of the fake `tmux attach`, which `aep` adopts. */
const ATTACHED = 42;
const SESSION = {
  sessionId: 7,
  session: '3f2a',
  name: 'Cart',
  agent: 'codex',
  sender: 'owner',
  folder: null,
  state: 'your-turn',
};

beforeEach(() => needs('sh'));

/** Sets up the user's monitor, and a private terminal that shows the session `shown`. */
async function setUp({ shown = 'other', session = {}, program = 'kitty' }) {
  const home = await tempDir();
  const about = Buffer.from('{"agent":"codex","folder":"/shop"}').toString('base64url');
  const tmux = `#!/bin/sh\ncase "$*" in *' attach '*) exit ${ATTACHED};; esac\necho '${about}|${shown}||/dev/pts/9|'`;
  for (const folder of ['bin', 'terminals']) mkdirSync(home.file(folder));
  writeFileSync(home.file('bin/tmux'), tmux, { mode: 0o700 });
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(home.file('terminals/0123abcd')), 'listening');

  symlinkSync('/proc/0/fd/3', home.file('stale'));
  const terminal = { program, name: 'tab 2', socket: home.file('stale') };
  const api = await fakeApi({
    'GET /api/sessions': () => ({ now: 0, sessions: [{ ...SESSION, ...session }] }),
    'GET /api/sessions/7/terminal': () => ({ terminal }),
    'POST /api/sessions/7/terminal/focus': () => ({ shown: true }),
  });
  const owner = { url: api.url, token: `aepk_${'t'.repeat(43)}`, pid: process.pid };
  await writeOwnerToken(ownerTokenFile(home.path), owner);
  onTestFinished(async () => {
    server.close();
    await api[Symbol.asyncDispose]();
    await home.remove();
  });
  return aepIn(home.path, { PATH: home.file('bin'), AEP_DATA: home.path });
}

it.each([
  ['attaches to its private terminal', { shown: '3f2a' }, { code: ATTACHED, stderr: '' }],
  ["focuses the user's own terminal", {}, { stderr: 'kitty shows tab 2.\n' }],
  [
    "doesn't attach to a socket whose holder has exited",
    { program: 'tmux' },
    { stderr: 'aep: the agent has already exited\n' },
  ],
])('aep resume %s', async (_what, scenario, exit) => {
  const aep = await setUp(scenario);
  expect(await aep.run(['resume', '3f2a'], { terminal: true })).toMatchObject({
    stdout: '',
    ...exit,
  });
});

it('aep resume --print prints the command instead of unpausing', async () => {
  const aep = await setUp({ session: { phase: { name: 'paused' } } });
  expect((await aep.run(['resume', '3f2a', '--print'])).stdout).toBe('codex resume 3f2a\n');
});

it.each([
  [true, ATTACHED],
  [false, 2],
])('a terminal without a session is only offered interactively (%s)', async (terminal, code) => {
  const aep = await setUp({ shown: '' });
  expect(await aep.run(['resume'], { terminal, input: '\r' })).toMatchObject({ code });
});
