import { promises } from 'node:fs';

import { readOwnerToken } from '@aepkit/access/internal/owner-token';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { replaceBuiltins } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { findProblem, type HealthSources } from '../src/health.js';
import { serve } from './support.js';

type Server = Awaited<ReturnType<typeof serve>>;

async function readGauge(server: Server, name: string): Promise<string | undefined> {
  const text = await (await server.get('/metrics')).text();
  return new RegExp(`^${name} (.*)$`, 'm').exec(text)?.[1];
}

async function readiness(server: Server) {
  return [(await server.get('/readyz')).status, await readGauge(server, 'aep_ready')];
}

it('the probe and the gauge both notice a store that fails while nothing arrives', async () => {
  const checkHealth = vi.fn(() => Promise.resolve());
  await using server = await serve([], {}, undefined, { checkHealth });
  expect(await readiness(server)).toEqual([200, '1']);
  checkHealth.mockRejectedValue(new Error('connection refused'));
  expect(await readiness(server)).toEqual([503, '0']);
});

it("a store that doesn't answer counts as not ready, before a scrape times out", async () => {
  const clock = fakeClock();
  const store = { checkHealth: () => new Promise(() => undefined) };
  const problem = findProblem({ hub: {}, watermarks: {}, store } as HealthSources);
  await clock.advance(9000);
  expect(await problem).toContain("isn't responding");
});

it("free space is that of the store's disk, and a full one makes the endpoint not ready", async () => {
  let bavail = 5e6;
  const statfs = (path: string) =>
    Promise.resolve({ bavail: path === 'volume' ? bavail : 1e12, bsize: 1, blocks: 1e12 });
  replaceBuiltins(promises, { statfs });
  await using server = await serve([], { 'min-free-mb': 0 }, undefined, { folder: 'volume' });
  expect(await readGauge(server, 'aep_disk_free_bytes')).toBe('5000000');
  bavail = 0;
  await server.reload();
  expect(await readiness(server)).toEqual([503, '0']);
});

it('a store without a disk on this machine reports no free space', async () => {
  await using server = await serve([], {}, undefined, { folder: undefined as never });
  expect(await readGauge(server, 'aep_disk_free_bytes')).toBeUndefined();
});

function failWrites(code: string) {
  const open = vi.fn(promises.open).mockRejectedValue(Object.assign(new Error(code), { code }));
  replaceBuiltins(promises, { open });
  return open;
}

it("an endpoint starts on a full disk, and writes its owner token once there's room", async () => {
  const open = failWrites('ENOSPC');
  await using server = await serve();
  await server.until(/disk is full/);
  expect((await server.get('/stream?live=0')).status).toBe(200);
  open.mockReset();
  const read = () => readOwnerToken(server.ownerTokenFile);
  await expect.poll(read, { timeout: 30_000 }).toMatchObject({ url: server.url });
});

it("an endpoint doesn't start if it can't write its owner token for another reason", async () => {
  failWrites('EROFS');
  await expect(serve()).rejects.toMatchObject({ code: 'owner-token-unusable' });
});
