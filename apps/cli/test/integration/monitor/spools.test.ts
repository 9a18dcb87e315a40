import { setImmediate } from 'node:timers/promises';

import { hasLines } from '@aepkit/spool';
import { reservePort, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import {
  hookSpool,
  keptBy,
  linesOf,
  recordsOf,
  storiesIn,
  storyOf,
} from '../../monitor/spool-support.js';
import { launchCollector } from '../../monitor/support.js';

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await setImmediate();
}

it('a collector that is killed while it reads a spool loses and repeats no call', async () => {
  await using dir = await tempDir();
  const port = await reservePort();
  const records = recordsOf(60);
  const spool = await hookSpool(dir.file('spool'), port);
  await spool.append(linesOf(records));
  const flags = {
    data: dir.file('data'),
    spool: dir.file('spool'),
    port: String(port),
    'log-level': 'info',
  };
  for (const lines of [0, 1, 2]) {
    const collector = await launchCollector(flags);
    await until(
      () =>
        (collector.process.stderr().match(/stored spooled/g) ?? []).length >= lines ||
        !hasLines(`${dir.file('spool')}/hooks/local-${port}`),
    );
    for (let turn = 0; turn < lines * 10; turn += 1) await setImmediate();
    await collector.process.stop('SIGKILL');
  }
  const collector = await launchCollector(flags);
  await until(() => !hasLines(`${dir.file('spool')}/hooks/local-${port}`));
  const kept = await keptBy(collector.url);
  expect(storiesIn(kept)).toEqual(storyOf(records));
  expect(new Set(kept.map(({ id }) => id)).size).toBe(kept.length);
  await collector.process.stop();
});
