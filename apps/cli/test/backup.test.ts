import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn, startCollector } from './support.js';

const headers = { 'content-type': 'application/json', 'aep-version': '0.1' };

it(
  'backup copies the history while the collector runs, and restore brings it back after aep collector stop',
  { timeout: 60_000 },
  async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const [data, copy] = [home.file('data'), home.file('copy.sqlite')];
    const env = { AEP_DATA: data };
    const collector = await startCollector(aep, ['--data', data]);
    await fetch(`${collector.url}/events`, {
      method: 'POST',
      body: buildWire({ id: 'kept' }).json,
      headers,
    });
    expect(await aep.run(['history', 'backup', copy], { env })).toMatchObject({
      code: 0,
      stderr: `Copied the history to ${copy}. Only you can read that file.\n`,
    });
    await fetch(`${collector.url}/events`, {
      method: 'POST',
      body: buildWire({ id: 'later', seq: 1 }).json,
      headers,
    });
    expect(await aep.run(['history', 'restore', copy], { env })).toMatchObject({
      code: 1,
      stderr: 'aep: cannot restore: a collector uses it. Run aep collector stop first\n',
    });
    expect(await aep.run(['collector', 'stop'], { env })).toMatchObject({
      code: 0,
      stderr: 'Stopped the collector.\n',
    });
    expect(await collector.process.exit).toMatchObject({ code: 0 });
    expect(
      JSON.parse((await aep.run(['history', 'restore', copy, '--json'], { env })).stdout),
    ).toEqual({
      file: copy,
      replaced: expect.stringContaining('replaced.bak') as string,
    });
    const { stdout } = await aep.run(['history', 'export', '-', '--data', data], { env });
    expect([stdout.includes('"kept"'), stdout.includes('"later"')]).toEqual([true, false]);
  },
);

it(
  'history repair and restore warn that the next start can remove the old history',
  { timeout: 60_000 },
  async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const [env, copy] = [{ AEP_DATA: home.file('data') }, home.file('copy.sqlite')];
    const collector = await startCollector(aep, ['--data', env.AEP_DATA]);
    await fetch(`${collector.url}/events`, { method: 'POST', body: buildWire().json, headers });
    await aep.run(['history', 'backup', copy], { env });
    await aep.run(['collector', 'stop'], { env });
    await collector.process.exit;
    for (const command of [
      ['history', 'repair'],
      ['history', 'restore', copy, '--json'],
    ]) {
      expect((await aep.run(command, { env })).stderr).toMatch(
        /replaced\.bak.*\nTo keep it, move it .*\n.* next start/,
      );
    }
  },
);
