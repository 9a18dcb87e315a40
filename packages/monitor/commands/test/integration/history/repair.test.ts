import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn, startMonitor } from '../../support.js';

const headers = { 'content-type': 'application/json', 'aep-version': '0.1' };

it('history repair and restore warn that the next start can remove the old history', async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const [env, copy] = [{ AEP_DATA: home.file('data') }, home.file('copy.sqlite')];
  const monitor = await startMonitor(aep, { data: env.AEP_DATA });
  await fetch(`${monitor.url}/events`, { method: 'POST', body: buildWire().json, headers });
  await aep.run(['history', 'backup', copy], { env });
  await monitor.close();
  for (const command of [
    ['history', 'repair'],
    ['history', 'restore', copy, '--json'],
  ]) {
    expect((await aep.run(command, { env })).stderr).toMatch(
      /replaced\.bak.*\nTo keep it, move it .*\n.* next start/,
    );
  }
});
