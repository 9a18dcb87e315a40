import { once } from 'node:events';
import { PassThrough } from 'node:stream';

import { APPLICATION_CODE } from '@aepkit/weida-codec';
import { describe, expect, it, vi } from 'vitest';

import type { ConnectOptions } from '../src/index.js';
import {
  codeOf,
  collect,
  data,
  pair,
  plain,
  Raw,
  rawClient,
  reset,
  settle,
  stopTimers,
  take,
  textOf,
  type Transport,
  TRANSPORTS,
  until,
  whole,
} from './support.js';

/** Awaits four pushes to a puller that has room for one, and hasn't started to read. */
async function withBacklog(transport: Transport, options?: ConnectOptions) {
  const { server, client, errors } = await pair(transport, { endpointQueue: 1 });
  const advance = stopTimers();
  const [jobs, peer] = [server.pull('/j'), client(options)];
  for (let id = 0; id < 4; id++) await peer.push('/j', id);
  await settle();
  return { server, peer, jobs, errors, advance };
}

describe('a sender that leaves', () => {
  it.each(TRANSPORTS)(
    'server keeps complete pushes for a slow puller over %s',
    async (transport) => {
      const { peer, jobs, errors, advance } = await withBacklog(transport);
      await peer.drain(0);
      await advance(3_600_000);
      const seen = collect(jobs);
      await settle();
      expect([seen.sort().join(''), errors]).toEqual(['0123', []]);
    },
  );

  // Only Linux's sockets hold the larger size, which is more than the server reads ahead.
  it.each(process.platform === 'linux' ? [1, 150_000] : [1])(
    'server keeps pushes of %i bytes from its backlog and beyond its slots, and voids the token (NOTE-20)',
    async (bytes) => {
      const limits = { endpointQueue: 1, maxLocalStreams: 2, maxConnections: 1 };
      const { path, server, peer, errors } = await pair('unix', limits);
      const advance = stopTimers();
      const jobs = server.pull('/j');
      const raw = await rawClient(path);
      const pushes = Array.from({ length: 20 }, () =>
        raw.open(whole(data('/j'), 'x'.repeat(bytes))),
      );
      await Promise.all(pushes.map(({ socket }) => once(socket.end(), 'finish')));
      for (const { socket } of [raw.control, ...pushes]) socket.destroy();
      await advance(3_600_000);
      expect(await raw.send(data('/j'))).toEqual(plain(reset(APPLICATION_CODE.rejected)));

      const seen = collect(jobs);
      // This needs the one connection that the server allows.
      await peer.request('/echo');
      expect([seen.map(({ length }) => length), errors]).toEqual([
        Array(20).fill(bytes),
        ['rejected'],
      ]);
    },
  );

  it('server notices that a client has left while others keep its backlog full', async () => {
    const { path, peer } = await pair();
    const { control } = await rawClient(path);
    let requests = 0;
    const keepBusy = async (): Promise<void> => {
      while (!control.isEnded) {
        await peer.request('/echo');
        if (++requests === 20) control.socket.end();
      }
    };
    await Promise.all(Array.from({ length: 16 }, keepBusy));
    expect(requests).toBeLessThan(200);
  });

  it('server runs every request of a sender that has left, and gives each ten seconds', async () => {
    const { path, server } = await pair('unix', { maxLocalStreams: 1 });
    const advance = stopTimers();
    const handler = vi.fn(() => new Promise<never>(() => {}));
    server.reply('/r', handler);
    const raw = await rawClient(path);
    for (let i = 0; i < 2; i++) raw.open(whole(data('/r')));
    await settle();
    raw.control.socket.destroy();
    await advance(10_000);
    await advance(10_000);
    expect([handler.mock.calls.length, await server.drain(0)]).toEqual([2, true]);
  });

  it('server drops and reports the pushes beyond its limit of waiting sockets', async () => {
    const limits = { endpointQueue: 1, maxLocalStreams: 1, maxConnections: 1 };
    const { path, server, errors } = await pair('unix', limits);
    const jobs = server.pull('/j');
    const raw = await rawClient(path);
    for (let i = 0; i < 260; i++) {
      raw.open(whole(data('/j')));
      if (i % 65 === 64) await settle();
    }
    const seen = collect(jobs);
    await until(() => seen.length + errors.length === 260);
    expect(errors).toEqual(['limit-exceeded', 'limit-exceeded']);
  });

  it.each([
    ['preamble', 1],
    ['header', 18],
  ])('server that was blocked reads a %s before it times out', async (_, offset) => {
    const { path, server, errors } = await pair();
    stopTimers();
    const seen = collect(server.pull('/j'));
    const bytes = plain(Uint8Array.of(2), (await rawClient(path)).token, whole(data('/j'), 'a'));
    const { socket } = Raw.open(path, bytes.subarray(0, offset));
    await settle();
    socket.write(bytes.subarray(offset));
    vi.advanceTimersByTime(60_000);
    await settle();
    expect([seen, errors]).toEqual([['a'], []]);
  });
});

describe('a server that stops', () => {
  it.each([
    ['delivers', ['a', 'a', 'a'], ''],
    ['resets', ['a'], reset(APPLICATION_CODE.shutdown)],
  ])(
    'draining server %s the pushes that wait for room (NOTE-29)',
    async (outcome, texts, answer) => {
      const { path, server, errors } = await pair('unix', { endpointQueue: 1, maxLocalStreams: 1 });
      const jobs = server.pull('/j');
      const raw = await rawClient(path);
      const [, ...waiting] = [1, 2, 3].map(() => raw.open(whole(data('/j'), 'a')));
      const drained = server.drain(outcome === 'delivers' ? undefined : 0);
      await settle();
      const seen = collect(jobs);
      for (const push of waiting) expect(await push.ended()).toEqual(plain(answer));
      await settle();
      expect([await drained, seen, errors.length]).toEqual([
        outcome === 'delivers',
        texts,
        3 - texts.length,
      ]);
    },
  );
});

// Over QUIC, a push only resolves once the server has it.
describe.each(TRANSPORTS.filter((each) => each !== 'quic'))(
  'closing a client over %s',
  (transport) => {
    it('close waits for its pushes as long as the puller makes progress', async () => {
      const { peer, jobs, advance } = await withBacklog(transport);
      let result: string | undefined;
      void codeOf(peer.close()).then((code) => (result = code));
      expect(await codeOf(peer.push('/j', 'late'))).toBe('shutdown');
      for (let i = 0; i < 3; i++) {
        await advance(29_999);
        expect(result).toBeUndefined();
        await textOf(take(jobs));
      }
      await until(() => result);
      expect(result).toBe('ok');
    });

    it.each([
      [{}, 30_000, 'timeout'],
      [{ idleTimeoutMs: 50 }, 50, 'timeout'],
      [{ shutdownTimeoutMs: 50 }, 50, 'shutdown'],
    ])('close with %j rejects once, after %i ms without progress', async (options, ms, code) => {
      const { peer, advance } = await withBacklog(transport, options);
      const closed = peer.close().catch((error: unknown) => error);
      await advance(ms);
      expect(await closed).toMatchObject({
        code,
        indeterminate: true,
        message: expect.stringContaining('3 pushes'),
      });
      await peer.close();
    });

    it('close rejects if the server stops before it has taken the pushes', async () => {
      const { server, peer } = await withBacklog(transport);
      const closed = codeOf(peer.close());
      await server.drain(0);
      expect(await closed).toBe('shutdown');
    });

    it('close rejects if the puller leaves before it has room for the pushes', async () => {
      const { peer, jobs } = await withBacklog(transport);
      jobs.close();
      await expect(peer.close()).rejects.toThrow('3 pushes');
    });

    it('close succeeds if a signal aborts after its push has resolved', async () => {
      const { peer, jobs } = await withBacklog(transport);
      const stopping = new AbortController();
      await peer.push('/j', 4, { signal: stopping.signal });
      stopping.abort();
      const seen = collect(jobs);
      await peer.close();
      await settle();
      expect(seen.sort().join('')).toBe('01234');
    });

    it('a signal cancels an unfinished push, which close does not count as lost', async () => {
      const { server, peer } = await pair(transport);
      const jobs = server.pull('/j');
      const stopping = new AbortController();
      const pushed = codeOf(peer.push('/j', new PassThrough(), { signal: stopping.signal }));
      const job = await take(jobs);
      stopping.abort();
      expect([await pushed, await codeOf(job.text())]).toEqual(['canceled', 'canceled']);
      await peer.close();
    });

    it('close and drain report a push that was refused earlier', async () => {
      const { client } = await pair(transport);
      const onError = vi.fn();
      const [first, second] = [client({ onError }), client({ onError })];
      for (const peer of [first, second]) await peer.push('/typo', 'x');
      await until(() => onError.mock.calls.length === 2);
      expect([
        await codeOf(first.close()),
        await second.drain(),
        await codeOf(second.close()),
      ]).toEqual(['unknown-endpoint', false, 'ok']);
    });
  },
);
