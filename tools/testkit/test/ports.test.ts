import { once } from 'node:events';
import { connect, createServer } from 'node:net';

import { expect, it } from 'vitest';

import { reservePort } from '../src/index.js';

const connectTo = (port: number) => once(connect(port, '127.0.0.1').end(), 'connect');

it('a reserved port refuses connections, except while a server listens on it', async () => {
  const port = await reservePort();
  for (let restart = 0; restart < 2; restart++) {
    await expect(connectTo(port)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
    await using server = createServer();
    await once(server.listen(port, '127.0.0.1'), 'listening');
    await connectTo(port);
  }
});

// Linux picks ports at random, so 400 that were released would almost certainly include a repeat.
it('the system never hands out a reserved port again', async () => {
  const ports = new Set<number>();
  while (ports.size < 400) {
    const port = await reservePort();
    expect(ports.has(port)).toBe(false);
    ports.add(port);
  }
});
