import { mkdir, readdir, rmdir, stat } from 'node:fs/promises';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { connect } from '@aepkit/client';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildSession, buildWire, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { launchMonitor, post, readReplay } from '../../monitor/support.js';

describe('a monitor without configured tokens', () => {
  it('only the owner can control, and other users of this machine can still emit [C-026, B-212]', async () => {
    needs('file modes');
    await using dir = await tempDir();
    const monitor = await startMonitor({
      port: 0,
      'local-read': 'metadata',
      data: dir.path,
      spool: 'off',
    });
    const owner = await proveOwner(ownerTokenFile(dir.path), { url: monitor.url });
    expect((await stat(ownerTokenFile(dir.path))).mode & 0o777).toBe(0o600);
    expect(await post(monitor.url, `${buildWire().json}\n`).then(({ status }) => status)).toBe(202);
    expect(
      await post(monitor.url, `${buildWire().json}\n`, {
        authorization: 'Bearer a-wrong-token-0123456789',
      }).then(({ status }) => status),
    ).toBe(401);
    const url = `${monitor.url.replace('http', 'ws')}/socket`;
    const capabilities = { control: { accepts: ['control.cancel'] } };
    const handed: string[] = [];
    const target = connect(url, {
      token: owner?.token ?? '',
      role: 'both',
      identity: { agent: 'a1' },
      capabilities,
      onCommand: ({ event }) => void handed.push(event.id),
    });
    await target.send(buildSession(1, { session: 'run' }));
    const command = (id: string) =>
      buildWire({
        type: 'control.cancel',
        seq: undefined,
        session: 'run',
        source: 'aep://test/ops',
        agent: 'ops',
        id,
        data: { reason: 'x' },
      });
    const refused: string[] = [];
    const stranger = connect(url, { onRejected: ({ code }) => void refused.push(code) });
    await stranger.command(command('c1'));
    await stranger.subscribe().opened;
    expect(refused).toEqual(['unauthorized']);
    const mine = connect(url, { token: owner?.token ?? '' });
    await mine.command(command('c2'));
    await target.send(buildSession(1, { session: 'run', first: 1 }));
    expect(handed).toEqual(['c2']);
    expect(
      (
        await readReplay(
          monitor.url,
          { from: 'all' },
          { authorization: `Bearer ${owner?.token ?? ''}` },
        )
      ).data.filter((line) => line.includes('control.cancel')),
    ).toEqual([command('c2').json]);
    await Promise.all([target, stranger, mine].map((client) => client.close()));
    await monitor.close();
    expect(await readdir(dir.path)).not.toContain('owner-token');
  });

  it('monitor creates a new token at each start, also after a kill', async () => {
    await using dir = await tempDir();
    const first = await launchMonitor({ data: dir.path, spool: 'off' });
    const old = await proveOwner(ownerTokenFile(dir.path));
    await first.process.stop('SIGKILL');
    expect(await proveOwner(ownerTokenFile(dir.path))).toBeUndefined();
    const second = await launchMonitor({ data: dir.path, spool: 'off' });
    const fresh = await proveOwner(ownerTokenFile(dir.path), { url: second.url });
    expect(fresh?.token).not.toBe(old?.token);
    const at = async (token = ''): Promise<number> =>
      (await fetch(`${second.url}/api/sessions`, { headers: { authorization: `Bearer ${token}` } }))
        .status;
    expect([await at(old?.token), await at(fresh?.token)]).toEqual([401, 200]);
    await second.process.stop();
    expect(await readdir(dir.path)).not.toContain('owner-token');
  });

  it('monitor does not start if it cannot write the owner token, and releases port and data folder', async () => {
    await using dir = await tempDir();
    await mkdir(ownerTokenFile(dir.path));
    await expect(startMonitor({ port: 0, data: dir.path, spool: 'off' })).rejects.toMatchObject({
      code: 'owner-token-unusable',
      message: expect.stringContaining(dir.path) as string,
    });
    await rmdir(ownerTokenFile(dir.path));
    const monitor = await startMonitor({
      port: 0,
      'local-read': 'metadata',
      data: dir.path,
      spool: 'off',
    });
    await monitor.close();
  });
});

it('discovery and the WebSocket announce the same support for commands [B-050, B-077]', async () => {
  await using dir = await tempDir();
  const monitor = await startMonitor({
    port: 0,
    'local-read': 'metadata',
    data: dir.path,
    spool: 'off',
  });
  const discovered = (await (await fetch(`${monitor.url}/events`)).json()) as {
    endpoints: object;
    capabilities: object;
  };
  expect(discovered.endpoints).toMatchObject({ socket: '/socket' });
  expect(discovered.capabilities).toMatchObject({ control: { accepts: [] }, roster: {} });
  const client = connect(monitor.url);
  await client.subscribe().opened;
  expect(client.endpoint?.capabilities).toEqual(discovered.capabilities);
  await client.close();
  await monitor.close();
});
