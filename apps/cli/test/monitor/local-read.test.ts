import { findLocalKey } from '@aepkit/access/internal/local-key';
import { stateFolder } from '@aepkit/config/internal/folders';
import { ROUTES } from '@aepkit/model/api';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { post } from './support.js';

it('by default, a caller without a key can read nothing but its own uplink position, and the contract', async () => {
  await using dir = await tempDir();
  await using monitor = await startMonitor({ port: 0, data: dir.path, 'shutdown-ms': 0 });
  const paths = Object.keys(ROUTES).flatMap((name) => /^GET (.*)/.exec(name)?.[1] ?? []);
  const admitted: string[] = [];
  for (const path of [...paths, '/stream', '/metrics']) {
    const { status, body } = await fetch(monitor.url + path.replaceAll(/\{\w+\}/g, '1'));
    await body?.cancel();
    if (status !== 403) admitted.push(`${status} ${path}`);
  }
  expect(admitted).toEqual(['200 /api/uplinks/{id}', '200 /api/openapi.json']);
});

it("the local key can send Events, but can't move a session into an agent's project", async () => {
  await using dir = await tempDir();
  await using monitor = await startMonitor({ port: 0, data: dir.path, 'shutdown-ms': 0 });
  const key = await findLocalKey(stateFolder(), new URL(monitor.url), fetch);
  const send = async (type: string) => {
    const { json } = buildWire({ type, data: { project: '~/wiki' } });
    return (await post(monitor.url, `${json}\n`, { authorization: `Bearer ${key?.token}` })).status;
  };
  expect([await send('x.a.note.taken'), await send('x.a.session.project')]).toEqual([202, 403]);
});
