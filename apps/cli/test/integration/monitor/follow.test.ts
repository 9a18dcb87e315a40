import { mkdir, writeFile } from 'node:fs/promises';

import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildSession, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { launchMonitor, ndjson, readReplay } from '../../monitor/support.js';

it('a monitor that is killed while it follows a log loses no Event', async () => {
  await using dir = await tempDir();
  const data = dir.file('data');
  const events = buildSession(3000, { session: 's' });
  await mkdir(dir.file('logs'));
  await writeFile(dir.file('logs', 's.jsonl'), ndjson(events));
  const killed = await launchMonitor({ data, follow: dir.file('logs') });
  await expect.poll(async () => (await readReplay(killed.url)).data.length).toBeGreaterThan(0);
  await killed.process.stop('SIGKILL');

  const monitor = await startMonitor({
    port: 0,
    'local-read': 'metadata',
    data,
    follow: [dir.file('logs')],
  });
  await expect.poll(async () => (await readReplay(monitor.url)).data.length).toBe(events.length);
  await monitor.close();
});
