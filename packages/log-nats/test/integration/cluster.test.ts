import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';

import { checkLog } from '@aepkit/conformance/log';
import { type NatsCluster, startNats } from '@aepkit/testkit/nats';
import { needsNatsCluster } from '@aepkit/testkit/stores';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

import { openNatsLog } from '../../src/index.js';
import { administer, createStream, readIds, sender, watchIds, wire } from './support.js';

/** Returns the URL of a proxy through which a server claims to have another version. */
async function poseAs(version: string, { members }: NatsCluster): Promise<string> {
  const proxy = createServer((client) => {
    const server = connect(members[0]!.port, '127.0.0.1').on('error', () => client.destroy());
    client.on('error', () => server.destroy()).pipe(server);
    server.setEncoding('latin1').on('data', (text: string) => {
      client.write(text.replaceAll(/(?<=^INFO .*"version":")[^"]+/gm, version), 'latin1');
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  return `nats://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

describe('a cluster of three servers', () => {
  let nats: NatsCluster;
  needsNatsCluster();
  beforeAll(async () => {
    nats = await startNats({ servers: 3 });
  });
  afterAll(() => nats.remove());

  it('keeps the contract, with three copies', { timeout: 600_000 }, async () => {
    const results = await Array.fromAsync(checkLog({ open: () => openNatsLog({ url: nats.url }) }));
    expect(results.filter(({ result }) => result !== 'passed')).toMatchObject([
      { name: 'old-duplicates', result: 'skipped' },
      { name: 'late-duplicates', result: 'skipped' },
      { name: 'erase', result: 'skipped' },
      { name: 'erase-prefixes', result: 'skipped' },
      { name: 'erase-slash', result: 'skipped' },
      { name: 'erase-overlap', result: 'skipped' },
    ]);
    const { streams } = await administer(nats);
    for (const name of ['aepkit', 'aepkit_state']) {
      expect((await streams.info(name)).config.num_replicas).toBe(3);
    }
  });

  it.each(['2.9.25', '2.10.7', '2.10.26'])(
    'neither creates nor opens a replicated stream on NATS %s',
    async (version) => {
      const stream = createStream(nats);
      const url = `${await poseAs(version, nats)}/${stream.name}`;
      const refusal = {
        name: 'LogError',
        message: expect.stringContaining('Install nats-server 2.10.27') as string,
      };
      await expect(stream.open({ url })).rejects.toMatchObject(refusal);
      const { streams } = await administer(nats);
      expect(String(await Array.fromAsync(streams.names()))).not.toContain(stream.name);

      await stream.open();
      await expect(stream.open({ url, replicas: 1 })).rejects.toMatchObject(refusal);
    },
  );

  it.each([
    ['2.9.25', 1],
    ['2.10.27', 3],
    ['2.11.0', 3],
  ])('on NATS %s, creates and reopens a stream with replicas: %i', async (version, replicas) => {
    const stream = createStream(nats);
    const url = `${await poseAs(version, nats)}/${stream.name}`;
    await (await stream.open({ url, replicas })).append([wire('s', 0)]);
    expect(await readIds(await stream.open({ url }))).toEqual(['s-0']);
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
