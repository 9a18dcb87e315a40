// Folders that are not what they seem: behind links, with accents, too long, or gone.
import { appendFile, mkdir, readFile, rm, symlink } from 'node:fs/promises';

import { buildWire, launch, tempDir } from '@aepkit/testkit';
import { cleanEnv, lines } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { SILENT, storedEvents } from '../hook-support.js';
import { aepIn, startMonitor } from '../support.js';

needs('sh');

/** Runs the installed hook of Claude Code, after the commands in `before`. */
async function runHook(home: string, call: object, before = '') {
  const settings = JSON.parse(await readFile(`${home}/.claude/settings.json`, 'utf8')) as {
    hooks: { SessionStart: [{ hooks: [{ command: string }] }] };
  };
  const args = ['-c', `${before}${settings.hooks.SessionStart[0].hooks[0].command}`];
  const input = JSON.stringify({ hook_event_name: 'SessionStart', ...call });
  return await launch('/bin/sh', { args, input, env: cleanEnv(home) }).exit;
}

it('in a home folder with accents that is too long for a socket, hooks use the port, also from a folder that is gone', async () => {
  await using root = await tempDir();
  const home = root.file(`Zoe\u0308 O'Neil ${'x'.repeat(80)}`);
  await mkdir(`${home}/cafe\u0301`, { recursive: true });
  await symlink(`${home}/cafe\u0301`, root.file('link'));
  const aep = aepIn(home);
  await aep.call(['agents', 'connect', 'claude-code', '--events', 'SessionStart']);
  const { url, process: monitor } = await startMonitor(aep);
  try {
    const call = { session_id: 'here', cwd: `${home}/caf\u00e9` };
    // Without a spool, only a call that reaches the monitor is stored.
    const before =
      'export AEP_SPOOL=off AEP_HOOK_TIMEOUT_MS=60000; mkdir ~/gone; cd ~/gone; rmdir ~/gone; ';
    expect(await runHook(home, call, before)).toMatchObject(SILENT);
    expect(await storedEvents(url, 'here')).toHaveLength(1);

    const found = await aep.call(['sessions', '--json', '--folder', root.file('link')]);
    expect(lines(found.stdout)).toHaveLength(1);
  } finally {
    await monitor.stop();
  }
});

it('a monitor outlives its working folder and stops without a signal', async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  await mkdir(home.file('clone'));
  // As on Windows, a signal would kill it.
  const preload = `process.on('SIGTERM',()=>process.exit(9))`;
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${preload}` };
  const monitor = aep.start(['monitor', '--port', '0'], env, home.file('clone'));
  try {
    const [, url = ''] = await monitor.output(/ready at (http:[^,]+)/);
    expect((await fetch(`${url}/stop`, { method: 'POST' })).ok).toBe(false);
    await rm(home.file('clone'), { recursive: true });
    expect(await aep.call(['search', 'anything'])).toMatchObject({ code: 0 });
    expect(await aep.call(['history', 'import', '--from', 'all'])).toMatchObject({ code: 0 });
  } finally {
    await aep.run(['monitor', 'stop']);
  }
  expect(await monitor.exit).toMatchObject({ code: 0 });
});

it('aep tail keeps its position in a log behind a link that did not exist at its first run', async () => {
  await using home = await tempDir();
  await mkdir(home.file('real'));
  await symlink('real', home.file('link'));
  const log = home.file('link/events.jsonl');
  const aep = aepIn(home.path);

  const tail = ['tail', log, '--json', '--state', home.file('state')];
  const first = aep.start(tail);
  await first.output(/./);
  await appendFile(log, `${buildWire({ seq: 0 }).json}\n`);
  await first.output(/"seq":0/);
  await first.stop();

  await appendFile(log, `${buildWire({ seq: 1 }).json}\n`);
  const { stdout } = await aep.call([...tail, '--no-follow']);
  expect(lines(stdout)).toEqual([expect.stringContaining('"seq":1')]);
});
