import { weidaPlugin } from '@aepkit/binding-weida/plugin';
import { buildWire, watchLog } from '@aepkit/testkit';
import { connect } from '@aepkit/weida';
import { expect, it, onTestFinished } from 'vitest';

import { startPlugins } from '../../src/testing.js';

it('a bad message gets a final reply and a warning, and the next one is stored', async () => {
  const address = 'weida+inproc://plugin';
  const { log, messages } = watchLog();
  await using endpoint = await startPlugins([weidaPlugin], { settings: { weida: [address] }, log });
  const peer = connect(address, { shutdownTimeoutMs: 1 });
  onTestFinished(() => peer.close());
  const send = async (text: string) => await (await peer.request('/events', text)).json();

  expect(await send('{"torn')).toMatchObject({ status: 400 });
  expect(await send('{"torn')).toMatchObject({ status: 400 });
  expect(await send(buildWire().json)).toEqual({ accepted: 1 });
  expect(endpoint.events).toHaveLength(1);
  expect(messages).toMatchObject([['a request was rejected', { binding: 'weida', status: 400 }]]);
});
