// Hooks and login services from before `aep monitor` start it as `aep collector`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';

import { hookFolder } from '@aepkit/agents/folders';
import {
  readCommandSettings,
  STARTED_BY_AEPKIT,
  writeCommandSettings,
} from '@aepkit/agents/hook-client/protocol';
import { tempDir } from '@aepkit/testkit';
import { cleanEnv, writeFiles } from '@aepkit/testkit/commands';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn, bin, DATA, SETTINGS } from './support.js';

const AGENT = { CLAUDECODE: '1' };
/** systemd, launchd and the Task Scheduler all set the first, and pass no flags. */
const SERVICE = { AEPKIT_SERVICE: '1', AEP_PORT: '0' };

async function createOldHooks() {
  const home = await tempDir();
  onTestFinished(home.remove);
  await writeFiles(home, { [SETTINGS]: 'port = 0\nautostart = true', 'shop/.git/HEAD': '' });
  const folder = hookFolder(home.file(DATA), {
    platform: process.platform,
    env: {},
    home: home.path,
  });
  const args = [bin, 'collector', '--config', home.file(SETTINGS)];
  await writeCommandSettings(folder, { env: {}, start: [process.execPath, ...args] });
  return { home, args, readStartName: () => readCommandSettings(folder).start?.[2] };
}

it("an old hook starts the monitor, which updates the hook's command", async () => {
  const { home, args, readStartName } = await createOldHooks();
  // A hook is an agent's child.
  const env = cleanEnv(home.path, AGENT);
  const child = spawn(process.execPath, args, { argv0: STARTED_BY_AEPKIT, env });
  const closed = once(child, 'close');
  let log = '';
  child.stderr.on('data', (chunk) => {
    log += String(chunk);
    if (log.includes('ready at')) child.kill('SIGKILL');
  });
  await closed;
  expect(log).toContain('monitor ready at');
  expect(readStartName()).toBe('monitor');
});

it("hooks keep their old command if an agent, which can't renew their copy, runs the monitor", async () => {
  const { home, readStartName } = await createOldHooks();
  const monitor = aepIn(home.path).start(['monitor'], AGENT, home.file('shop'));
  await monitor.output(/ready at/).finally(() => monitor.stop());
  expect(readStartName()).toBe('collector');
});

it.each([
  ['an old service gets the monitor', [], {}, /run: aep monitor autostart on[^]*monitor ready/],
  [
    "a script with the service's variables gets a collector",
    ['--port', '0'],
    {},
    /collector ready/,
  ],
  ["an agent with the service's variables is refused", [], AGENT, /run-by-agent/],
])('from aep collector, %s', async (_title, flags, env, expected) => {
  await using home = await tempDir();
  const server = aepIn(home.path).start(['collector', ...flags], { ...SERVICE, ...env });
  await server.output(/ready at|run-by-agent/).finally(() => server.stop());
  expect(server.stderr()).toMatch(expected);
});
