import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { weidaPlugin } from '@aepkit/binding-weida/plugin';
import { buildWire, watchLogger } from '@aepkit/testkit';
import { describeQuic } from '@aepkit/testkit/quic';
import { connect, createIdentity } from '@aepkit/weida';
import { expect, it, onTestFinished } from 'vitest';

import { startPlugins } from '../../src/testing.js';

it('a bad message gets a final reply and a warning, and the next one is stored', async () => {
  const address = 'weida+inproc://plugin';
  const { logger, messages } = watchLogger();
  await using endpoint = await startPlugins([weidaPlugin], {
    settings: { weida: [address] },
    logger,
  });
  const peer = connect(address, { shutdownTimeoutMs: 1 });
  onTestFinished(() => peer.close());
  const send = async (text: string) => await (await peer.request('/events', text)).json();

  expect(await send('{"torn')).toMatchObject({ status: 400 });
  expect(await send('{"torn')).toMatchObject({ status: 400 });
  expect(await send(buildWire().json)).toEqual({ accepted: 1 });
  expect(endpoint.events).toHaveLength(1);
  expect(messages).toMatchObject([['a request was rejected', { binding: 'weida', status: 400 }]]);
});

describeQuic('weida over QUIC', () => {
  it('a key that has expired fails in the handshake, and is logged by name', async () => {
    const { logger, messages } = watchLogger();
    const settings = { weida: ['weida://127.0.0.1:0'] };
    await using endpoint = await startPlugins([weidaPlugin], { settings, logger });
    const identity = createIdentity();
    const line = `far emit key:${identity.fingerprint} expires=2020-01-01T00:00:00Z\n`;
    writeFileSync(join(endpoint.data, 'tokens'), line, { mode: 0o600 });
    await endpoint.reload();
    const peer = connect(endpoint.host.endpoints('/').weida!, { identity, reconnect: false });
    onTestFinished(() => peer.close());

    await expect(peer.request('/events', buildWire().json)).rejects.toThrow();
    expect(messages).toContainEqual([
      'a request was rejected',
      expect.objectContaining({ binding: 'weida', code: 'expired-token', caller: 'far' }),
    ]);
  });

  it('dropped pushes are all counted, and get one warning', async () => {
    const { logger, messages } = watchLogger();
    const settings = { weida: ['weida://127.0.0.1:0'] };
    await using endpoint = await startPlugins([weidaPlugin], { settings, logger });
    const identity = createIdentity();
    const line = `far emit key:${identity.fingerprint}\n`;
    writeFileSync(join(endpoint.data, 'tokens'), line, { mode: 0o600 });
    await endpoint.reload();
    const peer = connect(endpoint.host.endpoints('/').weida!, { identity });
    onTestFinished(() => peer.close());

    // The refusal may or may not arrive in time to fail a push.
    await Promise.allSettled(
      ['/events', '/events', '/typo'].map((path) => peer.push(path, buildWire().json)),
    );
    await expect
      .poll(() => endpoint.host.ignored.list())
      .toMatchObject([{ count: 3, remedy: expect.stringContaining('as requests') }]);
    expect(messages.filter(([, { error }]) => error === 'push-instead-of-request')).toHaveLength(1);
  });
});
