import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

const headers = { 'content-type': 'application/json', 'aep-version': '0.1' };

it(
  'backup copies the history while the monitor runs, and restore brings it back after aep monitor stop',
  { timeout: 60_000 },
  async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const [data, copy] = [home.file('data'), home.file('copy.sqlite')];
    const env = { AEP_DATA: data };
    const monitor = await startMonitor(aep, ['--data', data]);
    await fetch(`${monitor.url}/events`, {
      method: 'POST',
      body: buildWire({ id: 'kept' }).json,
      headers,
    });
    expect(await aep.call(['history', 'backup', copy], { env })).toMatchObject({
      code: 0,
      stderr: `Copied the history to ${copy}. Only you can read that file.\n`,
    });
    await fetch(`${monitor.url}/events`, {
      method: 'POST',
      body: buildWire({ id: 'later', seq: 1 }).json,
      headers,
    });
    expect(await aep.call(['history', 'restore', copy], { env })).toMatchObject({
      code: 1,
      stderr: 'aep: cannot restore: a monitor is using it. Run aep monitor stop first\n',
    });
    expect(await aep.run(['monitor', 'stop'], { env })).toMatchObject({
      code: 0,
      stderr: 'Stopped the monitor.\n',
    });
    expect(await monitor.process.exit).toMatchObject({ code: 0 });
    expect(
      JSON.parse((await aep.call(['history', 'restore', copy, '--json'], { env })).stdout),
    ).toEqual({
      file: copy,
      replaced: expect.stringContaining('replaced.bak') as string,
    });
    const { stdout } = await aep.call(['history', 'export', '-', '--data', data], { env });
    expect([stdout.includes('"kept"'), stdout.includes('"later"')]).toEqual([true, false]);
  },
);
