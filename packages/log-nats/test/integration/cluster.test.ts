import { checkLog } from '@aepkit/conformance/log';
import { type NatsCluster, startNats } from '@aepkit/testkit/nats';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

import { openNatsLog } from '../../src/index.js';
import { administer, createStream, needsNats, readIds, sender, watchIds, wire } from './support.js';

describe('a cluster of three servers', () => {
  let nats: NatsCluster;
  needsNats();
  beforeAll(async () => {
    nats = await startNats({ servers: 3 });
  });
  afterAll(() => nats.remove());

  it('keeps the contract, with three copies', { timeout: 600_000 }, async () => {
    const results = await Array.fromAsync(checkLog({ open: () => openNatsLog({ url: nats.url }) }));
    expect(results.filter(({ result }) => result !== 'passed')).toMatchObject([
      { name: 'old-duplicates', result: 'skipped' },
      { name: 'late-duplicates', result: 'skipped' },
    ]);
    const { streams } = await administer(nats);
    for (const name of ['aepkit', 'aepkit_state']) {
      expect((await streams.info(name)).config.num_replicas).toBe(3);
    }
  });

  it('lets one process win each race for an id or a session', async () => {
    const stream = createStream(nats);
    const logs = await Promise.all([stream.open(), stream.open(), stream.open()]);
    expect(new Set(logs.map(({ id }) => id)).size).toBe(1);
    const watched = logs.map(watchIds);
    for (let round = 0; round < 20; round += 1) {
      const copies = await Promise.all(logs.map((log) => log.append([wire('shared', round)])));
      expect(copies.flat().sort()).toEqual(['admitted', 'duplicate', 'duplicate']);
      const claims = await Promise.allSettled(
        logs.map((log, index) => log.append([wire(`s${round}`, index)], sender(`u${index}`))),
      );
      expect(claims.filter(({ status }) => status === 'rejected')).toMatchObject([
        { reason: { code: 'session-taken' } },
        { reason: { code: 'session-taken' } },
      ]);
    }

    await Promise.all(logs.map((log) => log.shared.sync()));
    const stored = await readIds(await stream.open());
    expect(stored).toHaveLength(40);
    expect(watched).toEqual([stored, stored, stored]);
  });
});
