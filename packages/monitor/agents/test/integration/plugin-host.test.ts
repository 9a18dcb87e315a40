import { symlink, writeFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createPluginHost } from '../../src/plugin-host.js';

/**
 * Stands in for the hook command. The call `arm` arms the pause point, which stops every call.
 * After `slow`, it arms it again when asked, and lets that request through at the next call.
 */
const HOOK_COMMAND = `
  import { createInterface } from 'node:readline';
  const print = (value) => process.stdout.write(JSON.stringify(value) + '\\n');
  const arm = () => ['gate', 'notice'].forEach((type) => print({ message: { type, session: 's', ticket: 't' } }));
  let command;
  for await (const line of createInterface({ input: process.stdin })) {
    const { gate, tool_input } = JSON.parse(line);
    if (tool_input !== undefined) {
      if (command === 'slow') print({ gate: 't', verdict: 'go' });
      command = tool_input.command;
      if (command === 'arm') arm();
    } else if (gate !== undefined && command === 'slow') arm();
    else if (gate !== undefined) {
      print({ gate, verdict: 'stop', reason: 'No' });
      process.exit();
    }
  }`;

async function createHost() {
  needs('symbolic links');
  const folder = await tempDir();
  onTestFinished(() => folder.remove());
  await writeFile(folder.file('aep.mjs'), HOOK_COMMAND);
  await symlink(process.execPath, folder.file('node'));
  const host = createPluginHost('pi', pathToFileURL(folder.file('plugin.js')).href);
  const session = host.session('s');
  return {
    call: (command: string) => void session.startCall(command, 'bash', { command }),
    pass: () => host.passPausePoint('s'),
    /** Resolves once the pause point has been armed. */
    armed: () =>
      new Promise<void>((resolve) => {
        const remove = host.onMessage(() => {
          remove();
          resolve();
        });
      }),
  };
}

it('a plugin only asks once its pause point is armed', async () => {
  const { call, pass, armed } = await createHost();
  call('git reset --hard');
  expect(await pass()).toBeUndefined();
  call('arm');
  await armed();
  expect(await pass()).toBe('No');
});

it("a call doesn't take a verdict from before its pause point was armed again", async () => {
  const { call, pass, armed } = await createHost();
  call('arm');
  await armed();
  call('slow');
  void pass();
  await armed();
  call('ls');
  expect(await pass()).toBe('No');
});

it("an idle hook process that exits doesn't release calls waiting on its replacement", async () => {
  const { call, pass, armed } = await createHost();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  call('arm');
  await armed();
  vi.runOnlyPendingTimers();
  expect(await pass()).toBe('No');
});
