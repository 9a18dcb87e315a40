import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { ndjson, post } from '../../monitor/support.js';

it("the monitor's store starts with its oldest Event, even if that was imported last", async () => {
  await using dir = await tempDir();
  const monitor = await startMonitor({
    port: 0,
    'local-read': 'metadata',
    data: dir.path,
    spool: 'off',
  });
  try {
    const events = [9000, 7000].map((ms) =>
      buildWire({ session: `s${ms}`, time: new Date(ms).toISOString() }),
    );
    await post(monitor.url, ndjson(events));
    const metrics = await (await fetch(`${monitor.url}/metrics`)).text();
    expect(metrics).toContain('\naep_store_start_time_seconds 7\n');
  } finally {
    await monitor.close();
  }
});
