import { listen } from '@aepkit/quic';
import { expect, it } from 'vitest';

import { Broker, consume } from '../src/broker/index.js';
import { connect, serve } from '../src/index.js';

const ADDRESS = 'weida+inproc://unknown-options';

async function openQueue(options: object) {
  await using server = await serve(ADDRESS);
  return new Broker(server, { '/jobs': options });
}

it.each<[string, string, (options: object) => unknown]>([
  ['serve', 'authorise', (options) => serve(ADDRESS, options)],
  ['connect', 'serverUID', (options) => connect(ADDRESS, options)],
  ['consume', 'topic', (options) => consume(connect(ADDRESS), '/jobs', options)],
  ['a queue', 'deadLetter', (options) => openQueue(options)],
  ['the QUIC server', 'clients', (options) => listen(options as never)],
])('%s refuses the unknown option %s', async (_, name, call) => {
  await expect(async () => await call({ [name]: true })).rejects.toThrow(
    `unknown option "${name}"`,
  );
});
