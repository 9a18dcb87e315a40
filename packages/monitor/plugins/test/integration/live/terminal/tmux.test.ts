import { execFile, spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';

import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { processScope } from '@aepkit/agents/process';
import { createClient } from '@aepkit/model/api/client';
import { tempDir } from '@aepkit/testkit';
import { skipUnless } from '@aepkit/testkit/system';
import { afterAll, expect, it, onTestFinished } from 'vitest';

import { startLive } from '../../../live/support.js';

const hasTmux =
  process.platform === 'linux' &&
  ['tmux', 'ps'].every((name) => spawnSync(name, ['-V']).status === 0);
const TERMINAL = 'GET /api/sessions/{sessionId}/terminal';
const FOCUS = 'POST /api/sessions/{sessionId}/terminal/focus';

const dir = await tempDir();
const live = await startLive({ capture: 'redacted' });
const owner = await live.authorize('owner');
const api = createClient({ url: live.url, token: owner.authorization?.replace('Bearer ', '') });
const keyless = createClient({ url: live.url });
afterAll(async () => {
  await live.close();
  await dir.remove();
});

async function startSession(session: string, headers: object): Promise<{ sessionId: number }> {
  await fetchAsHook(`${live.url}/hooks/codex`, {
    method: 'POST',
    body: JSON.stringify({
      session_id: session,
      hook_event_name: 'SessionStart',
      cwd: "/srv/it's",
    }),
    headers: { 'content-type': 'application/json', ...headers },
  });
  const { sessions } = await api.call('GET /api/sessions', { prefix: session });
  return { sessionId: sessions[0]!.sessionId };
}

/** Starts a tmux server that ends with the test. Returns a function that runs its commands. */
async function startTmux(name: string, command: string) {
  const tmux = async (...words: string[]): Promise<string> => {
    const flags = ['-f', '/dev/null', '-S', dir.file(name)];
    return (await promisify(execFile)('tmux', [...flags, ...words])).stdout.trim();
  };
  await tmux('new-session', '-d', '-s', name, command);
  onTestFinished(async () => {
    await tmux('kill-server');
  });
  return tmux;
}

it('aepkit goes to a pane only while its keys go to the agent (needs tmux and ps)', async () => {
  skipUnless(hasTmux, 'needs tmux. On Debian: apt-get install tmux');
  const tmux = await startTmux('work', 'sh -i');
  await tmux('send-keys', `sh -c 'echo $$ > ${dir.file('pid')}; exec cat'`, 'Enter');
  const readPid = async () => (await readFile(dir.file('pid'), 'utf8')).trim();
  await expect.poll(async () => readFile(`/proc/${await readPid()}/comm`, 'utf8')).toBe('cat\n');
  const session = await startSession('in-tmux', {
    ...owner,
    'aep-parent': `${await readPid()}@${processScope()}`,
  });
  const readTerminal = async () => (await api.call(TERMINAL, session)).terminal;
  expect(await readTerminal()).toEqual({
    program: 'tmux',
    name: 'work:0.0',
    socket: dir.file('work'),
    pane: '%0',
  });
  await expect(keyless.call(FOCUS, session)).rejects.toMatchObject({ status: 403 });
  expect(await api.call(FOCUS, session)).toMatchObject({ shown: false });

  // A person looks at another session, and the agent is not in the current window of its own.
  await tmux('new-window', 'cat', ';', 'new-session', '-d', '-s', 'other', 'cat');
  await startTmux('screen', `TMUX= tmux -S ${dir.file('work')} attach -t other`);
  const readShown = () => tmux('list-clients', '-F', '#S #{pane_id}');
  await expect.poll(readShown).toMatch(/^other/);
  expect(await api.call(FOCUS, session)).toMatchObject({ shown: true });
  expect(await readShown()).toBe('work %0');

  await tmux('send-keys', '-t', '%0', 'C-z');
  await expect.poll(readTerminal).toBeNull();
  await tmux('send-keys', '-t', '%0', 'fg', 'Enter');
  await expect.poll(readTerminal).not.toBeNull();
  await tmux('send-keys', '-t', '%0', 'C-d');
  await expect.poll(readTerminal).toBeNull();
});
