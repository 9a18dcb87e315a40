import { symlink, writeFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createPluginHost } from '../src/plugin-host.js';

/** Stands in for the hook command. It stops a session whose latest call mentions `reset`. */
const HOOK_COMMAND = `
  import { createInterface } from 'node:readline';
  let command = '';
  for await (const line of createInterface({ input: process.stdin })) {
    const { gate, tool_input } = JSON.parse(line);
    command = tool_input?.command ?? command;
    if (gate === undefined) continue;
    const stops = gate === 'pi//a%2Fb' && command.includes('reset');
    process.stdout.write(JSON.stringify({ gate, verdict: stops ? 'stop' : 'go', reason: 'No' }) + '\\n');
    if (stops) process.exit();
  }`;

it('a plugin asks before each risky Git command, and before no other call', async () => {
  needs('symbolic links');
  await using folder = await tempDir();
  await writeFile(folder.file('aep.mjs'), HOOK_COMMAND);
  await symlink(process.execPath, folder.file('node'));
  const host = createPluginHost('pi', pathToFileURL(folder.file('plugin.js')).href);
  const session = host.session('a/b');
  const run = (command: string) => {
    session.startCall(command, 'bash', { command });
    return host.passPausePoint('a/b');
  };
  expect(await run('echo reset')).toBeUndefined();
  // The second call must not take the verdict that the first has requested.
  const [, second] = await Promise.all([run('git add a'), run('ls\ngit reset --hard')]);
  expect(second).toBe('No');
});

it("an idle hook process that exits doesn't release calls waiting on its replacement", async () => {
  needs('symbolic links');
  await using folder = await tempDir();
  await writeFile(folder.file('aep.mjs'), HOOK_COMMAND);
  await symlink(process.execPath, folder.file('node'));
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const host = createPluginHost('pi', pathToFileURL(folder.file('plugin.js')).href);
  const session = host.session('a/b');
  session.startCall('1', 'bash', { command: 'ls' });
  vi.runOnlyPendingTimers();
  session.startCall('2', 'bash', { command: 'git reset --hard' });
  expect(await host.passPausePoint('a/b')).toBe('No');
});
