import { proveOwner } from '@aepkit/access/internal/owner-token';
import { connect } from '@aepkit/client';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { post, readReplay } from '../../monitor/support.js';

const SECRET = 'please fix the login page';
const event = buildWire({
  type: 'run.started',
  session: 's1',
  capture: 'full',
  data: { trigger: 'user', prompt: SECRET },
});

/** Returns everything that a program can read with and without a token. */
async function readAll(url: string, token?: string): Promise<string[]> {
  const headers: Record<string, string> =
    token === undefined ? {} : { authorization: `Bearer ${token}` };
  const text = async (path: string): Promise<string> =>
    (await fetch(`${url}${path}`, { headers })).text();
  const client = connect(url, { ...(token === undefined ? {} : { token }) });
  const received: string[] = [];
  for await (const item of client.subscribe({ from: 'all' }).items()) {
    if (item.type !== 'event') continue;
    received.push(item.json);
    break;
  }
  await client.close();
  const stream = await readReplay(url, { from: 'all', capture: 'full' }, headers);
  return [
    stream.data.join(''),
    received.join(''),
    await text('/api/export'),
    await text('/api/sessions'),
    await text('/api/sessions/1'),
  ];
}

describe('a program on this machine without a token', () => {
  it('with local-read metadata, a client without a token reads names and numbers, and the owner also text', async () => {
    await using dir = await tempDir();
    const monitor = await startMonitor({
      port: 0,
      data: dir.path,
      spool: 'off',
      'local-read': 'metadata',
    });
    await post(monitor.url, `${event.json}\n`);
    const seen = await readAll(monitor.url);
    expect(seen.map((text) => [text.includes('s1'), text.includes(SECRET)])).toEqual(
      seen.map(() => [true, false]),
    );
    const owner = await proveOwner(ownerTokenFile(dir.path));
    expect((await readAll(monitor.url, owner?.token)).map((text) => text.includes(SECRET))).toEqual(
      [true, true, true, true, true],
    );
    await monitor.close();
  });

  it('local-read lets clients without a token read text, or nothing', async () => {
    await using dir = await tempDir();
    const open = await startMonitor({
      port: 0,
      data: dir.file('open'),
      spool: 'off',
      'local-read': 'full',
    });
    await post(open.url, `${event.json}\n`);
    expect((await readAll(open.url)).map((text) => text.includes(SECRET))).toEqual([
      true,
      true,
      true,
      true,
      true,
    ]);
    const closed = await startMonitor({
      port: 0,
      data: dir.file('closed'),
      spool: 'off',
    });
    expect((await post(closed.url, `${event.json}\n`)).status).toBe(202);
    for (const path of ['/stream', '/api/export', '/api/sessions']) {
      expect((await fetch(`${closed.url}${path}`)).status, path).toBe(403);
    }
    await Promise.all([open.close(), closed.close()]);
  });
});
