import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';

import { connect } from '@aepkit/client/http';
import { buildWire } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { createServer } from '../src/index.js';

it('a client still delivers if a firewall has forgotten its pooled connection', async () => {
  await using aep = createServer();
  const used = new WeakSet<Socket>();
  let hasReset = false;
  const server = createHttpServer((request, response) => {
    if (used.has(request.socket) && !hasReset) {
      hasReset = true;
      request.socket.resetAndDestroy();
    } else {
      if (request.method === 'POST') used.add(request.socket);
      void aep.handle(request, response);
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());

  await using client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  for (let seq = 0; seq < 5; seq += 1) await client.send(buildWire({ seq }));
  expect([hasReset, aep.hub.stats().admitted]).toEqual([true, 5]);
});
