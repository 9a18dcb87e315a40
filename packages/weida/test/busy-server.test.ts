import net from 'node:net';

import { replaceBuiltins } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { Broker, consume } from '../src/broker/index.js';
import { codeOf, pair, settle, stopTimers, take } from './support.js';

/** Starts a job, and then fails new connections with that error until `recover` is called. */
async function withRunningJob(code: string | number) {
  const { server, peer } = await pair('unix');
  const broker = new Broker(server, { '/q': {} });
  await peer.request('/q');
  const job = await take(consume(peer, '/q'));
  const advance = stopTimers();
  await settle();

  const { createConnection } = net;
  let isFull = true;
  const refusal = Object.assign(
    new Error('refused'),
    typeof code === 'string' ? { code } : { errno: code },
  );
  replaceBuiltins(net, {
    createConnection: (options: net.NetConnectOpts) =>
      isFull ? new net.Socket().destroy(refusal) : createConnection(options),
  });
  return { server, peer, broker, job, advance, recover: () => (isFull = false) };
}

describe('a full backlog', () => {
  it.each(['ECONNREFUSED', 'EAGAIN', 231])(
    'worker retries a confirmation that fails with %s',
    async (code) => {
      const { broker, job, advance, recover } = await withRunningJob(code);
      const processed = job.processed();
      await advance(1000);
      recover();
      await advance(1000);
      expect([await processed, broker.stats('/q')?.bytes]).toEqual([true, 0]);
    },
  );

  it('worker notices a dead server without waiting for a timer', async () => {
    const { server, job } = await withRunningJob('ECONNREFUSED');
    const processed = job.processed();
    await settle();
    await server.drain(0);
    expect(await processed).toBe(false);
  });

  it('worker does not retry once the socket file is gone', async () => {
    const { job } = await withRunningJob('ENOENT');
    expect(await job.processed()).toBe(false);
  });

  it('a signal cancels a call that is retrying', async () => {
    const { peer } = await withRunningJob('ECONNREFUSED');
    const stopping = new AbortController();
    const code = codeOf(peer.request('/q', '', { signal: stopping.signal }));
    await settle();
    stopping.abort();
    expect(await code).toBe('canceled');
  });

  it('worker gives up on a report after idleTimeoutMs', async () => {
    const { job, advance, recover } = await withRunningJob('ECONNREFUSED');
    job.report(5);
    await advance(30_000);
    recover();
    await advance(1000);
    expect(await job.endReport()).toBe(false);
  });
});
