import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { launchMonitor, monitorLog, startMonitor } from '../../src/hook-client/start-monitor.js';

it('a monitor that a hook starts finds the folders of agents and the desktop, and gets no other variables of the agent', async () => {
  await using folder = await tempDir();
  const kept = {
    CLAUDE_CONFIG_DIR: '/claude',
    CODEX_HOME: '/codex',
    DISPLAY: ':0',
    DBUS_SESSION_BUS_ADDRESS: 'unix:path=/bus',
    LC_CTYPE: 'C.UTF-8',
  };
  // Even a saved PATH is checked again.
  const saved = { PATH: '/project/node_modules/.bin:/usr/bin' };
  const dropped = {
    LC_ALL: 'C',
    ANTHROPIC_API_KEY: 'secret',
    AEP_PORT: '1',
    XDG_DATA_HOME: '/project',
  };
  const script = 'require("node:fs").writeFileSync(process.argv[1], JSON.stringify(process.env))';
  const start = [process.execPath, '-e', script, folder.file('env.json')] as const;
  expect(
    await startMonitor(
      { folder: folder.path, start, startEnv: saved, monitor: undefined },
      { ...kept, ...dropped, PATH: '/project/bin' },
    ),
  ).toBe(true);
  const env = await vi.waitFor(
    async () => JSON.parse(await readFile(folder.file('env.json'), 'utf8')) as object,
    20_000,
  );
  expect(env).toMatchObject({ ...kept, PATH: `/usr/bin:${join(homedir(), '.local/bin')}` });
  expect(Object.keys(env).filter((name) => name in dropped)).toEqual([]);
});

it("a monitor that can't be started says so, also in its log", async () => {
  const problem = /couldn't start the monitor: .*ENOENT/;
  await expect(launchMonitor([join(homedir(), 'no-node')], {})).rejects.toThrow(problem);
  expect(await readFile(monitorLog(), 'utf8')).toMatch(problem);
});
