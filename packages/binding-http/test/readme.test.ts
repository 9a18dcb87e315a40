import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';

import { Hub, memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildEvent } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { report } from './example-client.js';
import { listen } from './example-server.js';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');
const readme = read('../README.md');

describe('README', () => {
  it('README shows two programs that this test runs', async () => {
    for (const name of ['server', 'client']) {
      const program = read(`./example-${name}.ts`)
        .replace(/'\.\.\/src\/(\w+)\.js'/, "'@aepkit/binding-http/$1'")
        .trim();
      expect(readme).toContain(program);
    }
    const hub = new Hub({
      id: 'here',
      log: memoryLog(new ReplayBuffer({ perSession: 10, sessions: 10, bytes: 1_000_000 })),
    });
    const server = listen(hub, 0);
    await new Promise((resolve) => server.once('listening', resolve));
    const { port } = server.address() as AddressInfo;
    expect(await report(`http://127.0.0.1:${String(port)}`, [buildEvent(), buildEvent()])).toEqual({
      accepted: 2,
      requests: 1,
    });
    const closed = new Promise((resolve) => server.close(resolve));
    if ('closeAllConnections' in server) server.closeAllConnections();
    await closed;
    await hub.close();
  });
});
