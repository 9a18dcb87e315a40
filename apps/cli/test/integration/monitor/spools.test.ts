import { setImmediate } from 'node:timers/promises';

import type { HookRecord } from '@aepkit/adapters/kit';
import { hasLines } from '@aepkit/spool/internal';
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
import { launchMonitor } from '../../monitor/support.js';

/** Kills that must come after the first call is stored, and before the last. */
const INTERRUPTIONS = 3;
const MAX_ROUNDS = 8;

it('a monitor that is killed while it reads a spool loses and repeats no call', async () => {
  await using dir = await tempDir();
  const port = await reservePort();
  const spool = await hookSpool(dir.file('spool'), port);
  const hasCalls = () => hasLines(`${dir.file('spool')}/hooks/local-${port}`);
  const flags = {
    data: dir.file('data'),
    spool: dir.file('spool'),
    port: String(port),
    'log-level': 'info',
  };
  let records: HookRecord[] = [];
  let interruptions = 0;
  // A kill can come too late, so each round adds more calls.
  for (let round = 1; round <= MAX_ROUNDS && interruptions < INTERRUPTIONS; round += 1) {
    const { length } = records;
    records = recordsOf(round * 30);
    await spool.append(linesOf(records.slice(length)));
    const monitor = await launchMonitor(flags);
    await monitor.process.output(/stored spooled/);
    for (let turn = 0; turn < interruptions * 10; turn += 1) await setImmediate();
    await monitor.process.stop('SIGKILL');
    if (hasCalls()) interruptions += 1;
  }
  expect(interruptions).toBe(INTERRUPTIONS);

  const monitor = await launchMonitor(flags);
  await expect.poll(hasCalls, { timeout: 60_000 }).toBe(false);
  const kept = await keptBy(monitor.url);
  expect(storiesIn(kept)).toEqual(storyOf(records));
  expect(new Set(kept.map(({ id }) => id)).size).toBe(kept.length);
  await monitor.process.stop();
});
