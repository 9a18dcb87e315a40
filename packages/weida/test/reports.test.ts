import { type CursorRecord, encodeRecord } from '@aepkit/weida-codec';
import { describe, expect, it } from 'vitest';

import type { WeidaError } from '../src/index.js';
import {
  codeOf,
  data,
  pair,
  plain,
  rawClient,
  settle,
  stopTimers,
  take,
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
  it('puller reports the requested levels while the push waits', async () => {
    const { server, peer } = await pair(transport);
    const jobs = server.pull('/j');
    const { report, records } = order(5, 16);
    const pushed = peer.push('/j', 'abc', { report });
    const job = await take(jobs);
    job.report(16, 1);
    job.report(17, 1);
    await until(() => records.length);
    await job.text();
    job.report(5);
    expect(() => job.report(6)).toThrow(expect.objectContaining({ code: 'invalid-argument' }));
    expect([await job.endReport(), await codeOf(pushed)]).toEqual([true, 'ok']);
    expect(records).toEqual([
      { level: 16, offset: 1 },
      { level: 5, offset: 3 },
    ]);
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
    await Promise.all(pushes);
    expect(orders.map(({ records }) => records[0]?.offset)).toEqual([...orders.keys()]);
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

it('server on a socket sends a report as DATA, and only to a client that has subscribed to reports [W-044]', async () => {
  const { server, path } = await pair();
  const jobs = server.pull('/j');
  const raw = await rawClient(path);
  const parked = raw.park();
  const pushAndReport = async (reportId: number): Promise<boolean> => {
    await raw.send(data('/j', { reportId, report: [5] }));
    const job = await take(jobs);
    job.report(5);
    return job.endReport();
  };
  expect(await pushAndReport(1)).toBe(false);
  await settle();
  expect(parked.bytes).toHaveLength(0);

  await raw.send({ kind: 'SUBSCRIBE', endpoint: '/j', filter: 'aepkit.report' });
  expect(await pushAndReport(2)).toBe(true);
  const { frame, payload } = await parked.decoded();
  expect(frame).toEqual(data('/j', { topic: 'aepkit.report' }));
  expect(plain(payload)).toEqual(
    plain({ kind: 'CURSOR', reportId: 2 }, encodeRecord({ level: 5, offset: 0 })),
  );
});
