import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { SILENT_LOGGER } from '@aepkit/endpoint/internal';
import { openHistory } from '@aepkit/history';
import { buildWire, tempDir } from '@aepkit/testkit';
import { systemTimers } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import { createCentralClient } from '../../src/uplink/central-client.js';
import { UplinkUploader } from '../../src/uplink/uploader.js';

it.each([429, 503])(
  'after a %i the uplink waits as long as the central monitor asks, and a random time more',
  async (status) => {
    await using server = createServer((_request, response) =>
      response.writeHead(status, { 'retry-after': '120' }).end(),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const settings = {
      url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
      token: undefined,
      capture: 'metadata',
      acceptsDecisions: false,
    } as const;
    await using dir = await tempDir();
    const history = await openHistory({ path: dir.file('history') });
    using timers = vi.spyOn(systemTimers, 'setTimeout');
    const delays = () => timers.mock.calls.map(([, ms]) => ms).filter((ms) => ms > 120_000);
    const uploaders = Array.from(
      { length: 5 },
      () => new UplinkUploader({ settings, id: 'laptop', history, logger: SILENT_LOGGER }),
    );
    await expect.poll(delays).toHaveLength(5);
    expect(new Set(delays()).size).toBeGreaterThan(1);
    await Promise.all(uploaders.map((uploader) => uploader.close()));
    await history.close();
  },
);

it.each([
  [200, '<html>Sign in'],
  [202, '<html>Checking your browser'],
  [202, '{"status":"queued"}'],
  [202, '{"accepted":0}'],
  [302, ''],
])('the uplink does not take %i with %j for an acknowledgement', async (status, body) => {
  await using server = createServer((_request, response) =>
    response.writeHead(status, { location: '/login', connection: 'close' }).end(body),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const settings = { url, token: undefined, capture: 'metadata', acceptsDecisions: false } as const;
  const central = createCentralClient(settings, 'laptop', new AbortController().signal);
  const sending = central.send([buildWire()], { after: 0, through: 1, isKeyless: false });
  await expect(sending).rejects.toMatchObject({ code: 'not-a-monitor' });
});
