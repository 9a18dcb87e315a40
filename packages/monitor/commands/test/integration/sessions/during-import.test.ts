import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn, DATA, postEvents, startMonitor } from '../../support.js';

const NOTE = 'Importing history, about 3m left. Results and totals are still incomplete.';

it('commands with totals say that these are incomplete until an import ends', async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  await using monitor = await startMonitor(aep);
  await postEvents(monitor, [{ type: 'run.started', data: { prompt: 'Fix the prices' } }]);
  const owner = await proveOwner(ownerTokenFile(home.file(DATA)));

  // A real import would be over before the commands could look.
  const progress = { state: 'running', remainingMs: 180_000 };
  await using proxy = createServer(({ url = '' }, response) => {
    response.setHeader('content-type', 'application/json');
    if (url === '/api/import') return void response.end(JSON.stringify({ import: progress }));
    const headers = { authorization: `Bearer ${owner?.token}` };
    request(new URL(url, monitor.url), { headers }, (real) => {
      real.pipe(response.writeHead(real.statusCode!));
    }).end();
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const env = { AEP_URL: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };

  for (const state of ['running', 'done']) {
    progress.state = state;
    for (const command of ['status', 'sessions', 'usage', 'insights', 'search prices']) {
      const { code, stdout, stderr } = await aep.run(command.split(' '), { env });
      const hasNote = (command === 'status' ? stdout : stderr).includes(NOTE);
      expect([code, hasNote], `${command}: ${stdout}${stderr}`).toEqual([0, state === 'running']);
    }
  }
});
