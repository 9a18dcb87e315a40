import type { CursorRecord } from '@aepkit/weida-codec';
import { describe, expect, it } from 'vitest';

import { Broker } from '../src/broker/index.js';
import type { WeidaError } from '../src/index.js';
import {
  codeOf,
  data,
  pair,
  rawClient,
  settle,
  stopTimers,
  take,
  textOf,
  TRANSPORTS,
  until,
} from './support.js';

/** Returns the options for a report, with its records, and a promise for the code of its end. */
function order(...levels: number[]) {
  const records: CursorRecord[] = [];
  const { promise: ended, resolve } = Promise.withResolvers<string>();
  const report = {
    levels,
    onRecord: (record: CursorRecord) => records.push(record),
    onEnd: (error?: WeidaError) => resolve(error?.code ?? 'ok'),
  };
  return { report, records, ended };
}

describe.each(TRANSPORTS)('reports over %s', (transport) => {
  it('puller reports the requested levels after the push has resolved', async () => {
    const { server, peer } = await pair(transport);
    const jobs = server.pull('/j');
    const { report, records, ended } = order(5, 16);
    await peer.push('/j', 'abc', { report });
    const job = await take(jobs);
    job.report(16, 1);
    job.report(17, 1);
    await until(() => records.length);
    await job.text();
    job.report(5);
    expect(() => job.report(6)).toThrow(expect.objectContaining({ code: 'invalid-argument' }));
    expect([await job.endReport(), await ended]).toEqual([true, 'ok']);
    expect(records).toEqual([
      { level: 16, offset: 1 },
      { level: 5, offset: 3 },
    ]);
  });

  it('push succeeds if the puller never reports, and only its report times out [W-240]', async () => {
    const { server, peer } = await pair(transport);
    const advance = stopTimers();
    const jobs = server.pull('/j');
    const { report, ended } = order(5);
    await peer.push('/j', 'job', { report: { ...report, timeoutMs: 500 } });
    expect(await textOf(take(jobs))).toBe('job');
    await advance(500);
    expect(await ended).toBe('timeout');
  });

  it('report ends with the error of a push that is rejected', async () => {
    const { server, peer } = await pair(transport);
    new Broker(server, { '/q': { maxQueuedBytes: 1 } });
    const { report, ended } = order(2);
    await codeOf(peer.push('/q', Buffer.alloc(2_000_000), { report }));
    expect(await ended).toBe('rejected');
  });

  it('300 pushes at a time each get their own report', async () => {
    const { server, peer } = await pair(transport);
    const jobs = server.pull('/j');
    const orders = Array.from({ length: 300 }, () => order(16));
    const pushes = orders.map(({ report }, index) => peer.push('/j', index, { report }));
    for (let left = orders.length; left > 0; left--) {
      const job = await take(jobs);
      job.report(16, Number(await job.text()));
      void job.endReport();
    }
    await Promise.all([...pushes, ...orders.map(({ ended }) => ended)]);
    expect(orders.map(({ records }) => records[0]?.offset)).toEqual([...orders.keys()]);
  });

  it('drain waits for a report, and resolves to false if it has to cut one short', async () => {
    const { server, peer, client } = await pair(transport);
    const advance = stopTimers();
    const jobs = server.pull('/j');
    const [answered, ignored, other] = [order(5), order(5), client()];
    await peer.push('/j', '', { report: answered.report });
    const job = await take(jobs);
    await other.push('/j', '', { report: ignored.report });
    const drained = Promise.all([peer.drain(100), other.drain(100)]);
    await advance(99);
    await job.endReport();
    await advance(1);
    expect([await drained, await answered.ended, await ignored.ended]).toEqual([
      [true, false],
      'ok',
      'shutdown',
    ]);
  });

  it('request that fails ends its report, so drain does not wait for it', async () => {
    const { peer } = await pair(transport);
    const advance = stopTimers();
    const { report, ended } = order(5);
    const code = await codeOf(peer.request('/missing', '', { report }));
    const drained = peer.drain(100);
    await advance(100);
    expect([await drained, await ended]).toEqual([true, code]);
  });

  it('handler reports on its request, and the requester on the reply [W-147, W-243]', async () => {
    const { server, peer } = await pair(transport);
    const [onRequest, onReply] = [order(2), order(5)];
    server.reply('/r', async (request) => {
      await request.text();
      request.report(2);
      request.replyReport = onReply.report;
      return 'pong!';
    });
    const reply = await peer.request('/r', 'ping', { report: onRequest.report });
    expect(await reply.text()).toBe('pong!');
    reply.report(5);
    await reply.endReport();
    expect(await Promise.all([onRequest.ended, onReply.ended])).toEqual(['ok', 'ok']);
    expect([...onRequest.records, ...onReply.records]).toEqual([
      { level: 2, offset: 4 },
      { level: 5, offset: 5 },
    ]);
  });

  it('report on a reply ends after the idle timeout if the requester sends none', async () => {
    const { server, client } = await pair(transport, { idleTimeoutMs: 100 });
    const advance = stopTimers();
    const { report, ended } = order(5);
    server.reply('/r', (request) => {
      request.replyReport = report;
      return '';
    });
    await client({ keepAliveMs: 50 }).request('/r');
    await advance(50);
    await advance(50);
    expect(await ended).toBe('timeout');
  });
});

it('client keeps an otherwise idle connection for a report that may take longer', async () => {
  const { server, client } = await pair('inproc');
  const advance = stopTimers();
  const jobs = server.pull('/j');
  const statuses: string[] = [];
  const peer = client({ idleTimeoutMs: 100, onStatus: ({ type }) => statuses.push(type) });
  const { report, ended } = order(5);
  await peer.push('/j', '', { report: { ...report, timeoutMs: Infinity } });
  const job = await take(jobs);
  await advance(1000);
  expect([await job.endReport(), await ended]).toEqual([true, 'ok']);

  await advance(100);
  await peer.push('/j', '');
  expect(statuses).toEqual(['connected', 'connected']);
});

it('call with an invalid timeout for its report throws a RangeError', async () => {
  const { peer } = await pair('inproc');
  const report = { ...order(5).report, timeoutMs: -1 };
  await expect(peer.request('/echo', '', { report })).rejects.toThrow(RangeError);
});

describe.each(['client', 'server'])('reports on a socket whose %s has few streams', (side) => {
  async function withFewStreams() {
    const limits = { maxLocalStreams: 4, maxParkedReverse: 1 };
    const { server, client } = await pair('unix', {
      endpointQueue: 1,
      ...(side === 'server' ? limits : {}),
    });
    const peer = client(side === 'client' ? limits : { maxParkedReverse: 1 });
    return { peer, jobs: server.pull('/j'), advance: stopTimers() };
  }

  it('unread pushes leave room for the reports that their puller awaits', async () => {
    const { peer, jobs } = await withFewStreams();
    const orders = Array.from({ length: 20 }, () => order(5));
    const pushes = orders.map(({ report }) => peer.push('/j', '', { report }));
    await settle();
    for (const _ of orders) expect(await (await take(jobs)).endReport()).toBe(true);
    await Promise.all([...pushes, ...orders.map(({ ended }) => ended)]);
  });

  it.each(['before', 'after'])(
    'report that starts %s its timeout and never ends frees its stream',
    async (start) => {
      const { peer, jobs, advance } = await withFewStreams();
      for (let left = 5; left > 0; left--) {
        const { report, ended } = order(2, 5);
        await peer.push('/j', '', { report: { ...report, timeoutMs: 100 } });
        const job = await take(jobs);
        if (start === 'before') job.report(2);
        await advance(100);
        expect(await ended).toBe('timeout');
        if (start === 'after') job.report(2);
      }
      const { report, ended } = order(5);
      await peer.push('/j', '', { report });
      expect([await (await take(jobs)).endReport(), await ended]).toEqual([true, 'ok']);
    },
  );
});

describe('a report to a client on a socket', () => {
  async function pushWithOrder() {
    const { server, path } = await pair('unix', { idleTimeoutMs: 100 });
    const advance = stopTimers();
    const jobs = server.pull('/j');
    const raw = await rawClient(path);
    await raw.send(data('/j', { reportId: 1, report: [5] }));
    return { raw, advance, job: await take(jobs) };
  }

  it('is a plain CURSOR stream, on the next connection that it parks (ERRATUM-9)', async () => {
    const { raw, job } = await pushWithOrder();
    job.report(5);
    const isSent = job.endReport();
    await settle();
    expect([await raw.park().decoded(), await isSent]).toMatchObject([
      { frame: { kind: 'CURSOR', reportId: 1 }, records: [{ level: 5, offset: 0 }] },
      true,
    ]);
  });

  it('is given up after the idle timeout if the client parks nothing', async () => {
    const { advance, job } = await pushWithOrder();
    const isSent = job.endReport();
    await advance(100);
    expect(await isSent).toBe(false);
  });
});
