import { tick } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { type Address, connect, type SocketStatus } from '../../src/index.js';

/** Returns a WebSocket class that records its URL, and fails to open. */
function failingSocket() {
  return vi.fn(function (_url: string): never {
    throw new Error('no network');
  });
}

it('the client looks its address up before each attempt, and reports a failed look-up', async () => {
  const lookUp = vi
    .fn<() => Promise<Address>>()
    .mockRejectedValueOnce(new Error('no collector runs'))
    .mockResolvedValueOnce({ url: 'http://127.0.0.1:1', token: 'first' })
    .mockResolvedValue({ url: 'http://127.0.0.1:2', token: 'second' });
  const webSocket = failingSocket();
  const statuses: SocketStatus[] = [];
  await using _client = connect(lookUp, {
    webSocket,
    minBackoffMs: 1,
    onStatus: (status) => statuses.push(status),
  });

  await expect
    .poll(() => webSocket.mock.calls.slice(0, 2).map(([url]) => url))
    .toEqual([
      'ws://127.0.0.1:1/socket?access_token=first',
      'ws://127.0.0.1:2/socket?access_token=second',
    ]);
  expect(statuses[0]).toMatchObject({ type: 'closed', detail: 'no collector runs' });
});

it('a client that is closed during a look-up opens no connection', async () => {
  const address = Promise.withResolvers<Address>();
  const webSocket = failingSocket();
  await connect(() => address.promise, { webSocket, onStatus: () => undefined }).close();
  address.resolve({ url: 'http://127.0.0.1:1' });
  await tick();
  expect(webSocket).not.toHaveBeenCalled();
});
