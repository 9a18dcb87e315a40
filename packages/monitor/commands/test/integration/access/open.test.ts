import { createTestHost } from '@aepkit/commands/testing';
import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { aepIn, createContext, startMonitor } from '../../support.js';

it('aep open starts the browser with the address that it prints, and aep access pair does not', async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  await using _monitor = await startMonitor(aep);
  using openBrowser = vi.spyOn(createContext(createTestHost()).app, 'openBrowser');

  expect((await aep.run(['access', 'pair'])).stdout).toContain('#code=');
  const { stdout } = await aep.run(['open']);
  expect(stdout).toContain('#code=');
  expect(openBrowser.mock.calls).toEqual([[stdout.trim()]]);
});

it('aep open says how to reach a monitor that has its own data folder', async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const data = home.file('elsewhere');
  await using monitor = await startMonitor(aep, { data, 'local-read': 'off' });
  const args = ['access', 'pair', '--url', monitor.url];

  expect(await aep.run(['open', '--url', monitor.url])).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringMatching(/^(?!.*local-read).*set AEP_DATA/) as string,
  });
  expect((await aep.run(args, { env: { AEP_DATA: data } })).stdout).toContain('#code=');
});
