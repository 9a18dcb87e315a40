import dns from 'node:dns';
import { PassThrough, Readable } from 'node:stream';

import { QuicClient, type QuicStream, type StreamKind } from '@aepkit/quic';
import { describeQuic, udpProxy } from '@aepkit/testkit/quic';
import { hello } from '@aepkit/weida-codec';
import { expect, it, onTestFinished, vi } from 'vitest';

import { Broker, consume } from '../../src/broker/index.js';
import { connect, createIdentity, serve } from '../../src/index.js';
import {
  CLIENT_KEY,
  codeOf,
  collect,
  data,
  pair,
  place,
  plain,
  quicAddress,
  SERVER_KEY,
  settle,
  stopTimers,
  take,
  textOf,
  until,
} from '../support.js';

const STRANGER = createIdentity();
/** The default windows at a sixteenth of their size, so that the tests move fewer bytes. */
const SMALL_WINDOWS = { streamReceiveWindowBytes: 65_536, connectionReceiveWindowBytes: 1_048_576 };

const readAll = async (stream: QuicStream | undefined): Promise<Buffer> =>
  Buffer.concat(await Array.fromAsync(stream!));

/** Connects as a client that writes its own bytes. */
async function rawQuic(port: number, alpn = 'weida/0') {
  const connection = await new QuicClient({ alpn, isTrusted: () => true }).connect(
    '127.0.0.1',
    port,
  );
  onTestFinished(() => connection.close());
  const open = (kind: StreamKind, bytes: Buffer, isLast = true): QuicStream => {
    const stream = connection.tryOpen(kind)!;
    stream.tryWrite(bytes, isLast);
    return stream;
  };
  return { connection, open };
}

/** Makes every host name resolve to these addresses. */
function resolveTo(...addresses: string[]): void {
  const found = addresses.map((address) => ({ address, family: 4 }));
  const lookup = vi.spyOn(dns.promises, 'lookup').mockResolvedValue(found as never);
  onTestFinished(() => lookup.mockRestore());
}

describeQuic('keys and addresses of weida over QUIC', () => {
  it('server tells its address with fingerprint and port, and needs no key of a client on loopback', async () => {
    await using server = await serve('weida://localhost:0', { identity: SERVER_KEY });
    server.reply('/who', ({ peer }) => peer?.fingerprint ?? 'nobody');
    expect(server.addresses).toEqual([
      expect.stringMatching(new RegExp(`^weida://${SERVER_KEY.fingerprint}@localhost:[1-9]\\d+$`)),
    ]);
    await using peer = connect(server.addresses[0]!);
    expect(await textOf(peer.request('/who'))).toBe('nobody');
  });

  it('nothing is sent or handled unless both keys are the pinned ones [W-104, W-105]', async () => {
    const { server, client, port } = await pair('quic', { clients: [CLIENT_KEY.fingerprint] });
    let calls = 0;
    server.reply('/r', () => ++calls);
    const peers = [
      client({}, quicAddress(port, '127.0.0.1', STRANGER)),
      client({ identity: STRANGER }),
      client({ identity: undefined }),
    ];
    for (const peer of peers) {
      await expect(peer.request('/r')).rejects.toMatchObject({
        code: 'untrusted',
        indeterminate: false,
      });
    }
    expect(await textOf(client().request('/r'))).toBe('1');
  });

  it('subscriber ends if another key answers at the address of its server [W-104]', async () => {
    const { server, peer, port } = await pair('quic');
    const subscription = peer.subscribe('/p');
    await subscription.ready;
    await server.close();
    await using other = await serve(`weida://127.0.0.1:${port}`, { identity: STRANGER });
    expect([await codeOf(subscription.next()), other.publisher('/p').subscribers]).toEqual([
      'untrusted',
      0,
    ]);
  });

  it('any-key needs some key, and authorize tells keys apart', async () => {
    const { client } = await pair('quic', {
      clients: 'any-key',
      authorize: (caller) =>
        caller?.fingerprint === CLIENT_KEY.fingerprint ? 'allowed' : 'rejected',
    });
    const keys = [CLIENT_KEY, STRANGER, undefined];
    const results = keys.map((identity) => codeOf(client({ identity }).request('/echo')));
    expect(await Promise.all(results)).toEqual(['ok', 'rejected', 'untrusted']);
  });

  it('incomplete addresses and unclear trust are rejected', async () => {
    const pin = SERVER_KEY.fingerprint;
    for (const bad of [
      'a:1',
      'sha256:00@a:1',
      `${pin}@a`,
      `${pin}@a:0`,
      `${pin}@a:70000`,
      `${pin}@[x]:1`,
    ]) {
      expect(() => connect(`weida://${bad}`)).toThrow(
        expect.objectContaining({ code: 'invalid-argument' }),
      );
    }
    const identity = SERVER_KEY;
    for (const [address, options] of [
      ['127.0.0.1:0', {}],
      [`${STRANGER.fingerprint}@127.0.0.1:0`, { identity }],
      ['0.0.0.0:0', { identity }],
      ['127.0.0.1:0', { identity, clients: ['sha256:00'] }],
      ['127.0.0.1:0', { identity, clients: pin as never }],
    ] as const) {
      expect(await codeOf(serve(`weida://${address}`, options))).toBe('invalid-argument');
    }
  });

  it('client tries the first eight addresses of a host in order, each but the last for 250 ms [W-415, W-416]', async () => {
    const { client } = await place('quic');
    const advance = stopTimers();
    resolveTo(...Array.from({ length: 9 }, (_, index) => `127.0.0.${9 - index}`));
    const connectQuic = QuicClient.prototype.connect.bind(
      new QuicClient({ alpn: 'a', isTrusted: () => true }),
    );
    const silent = await udpProxy(1);
    silent.passes = () => false;
    const tried: string[] = [];
    const spy = vi
      .spyOn(QuicClient.prototype, 'connect')
      .mockImplementation((ip, _port, signal) => {
        tried.push(ip);
        return connectQuic('127.0.0.1', silent.port, signal);
      });
    onTestFinished(() => spy.mockRestore());

    let result: string | undefined;
    const request = client({ reconnect: false }, quicAddress(1, 'many.example')).request('/echo');
    void codeOf(request).then((code) => (result = code));
    for (let count = 1; count < 8; count++) {
      await advance(249);
      expect(tried).toHaveLength(count);
      await advance(1);
    }
    await advance(9999);
    expect(result).toBeUndefined();
    await advance(1);
    expect([result, tried.map((ip) => ip.at(-1)).join('')]).toEqual(['unreachable', '98765432']);
  });

  it('client reaches a server at the second address of its host', async () => {
    const { client, port } = await pair('quic');
    resolveTo('::1', '127.0.0.1');
    const peer = client({ reconnect: false }, quicAddress(port, 'two.example'));
    expect(await textOf(peer.request('/echo', 'x'))).toBe('x');
  });
});

describeQuic('connections of weida over QUIC', () => {
  it('another ALPN fails the handshake, and the server sees no connection [W-007, W-008, W-009]', async () => {
    const { port, errors } = await pair('quic');
    expect([await codeOf(rawQuic(port, 'weida/1')), errors]).toEqual(['wrong-alpn', []]);
  });

  it('server opens one stream for its HELLO unasked, and parks a request until ours [W-029, W-060, W-061, W-063, W-066]', async () => {
    const { port } = await pair('quic');
    stopTimers();
    const { connection, open } = await rawQuic(port);
    const request = open('bidi', plain(data('/echo'), 'hi'));
    expect([...(await readAll(await connection.accept('uni'))).subarray(0, 2)]).toEqual([0x57, 0]);
    await settle();
    expect([request.tryRead(), connection.tryAccept('uni')]).toEqual([undefined, undefined]);
    open('uni', plain(hello()));
    expect(await readAll(request)).toEqual(plain({ kind: 'DATA', contentLen: 2 }, 'hi'));
  });

  it.each([
    ['no HELLO', [], 4],
    ['two HELLOs', [hello(), hello()], 2],
    ['an ERROR on a one-way stream', [hello(), { kind: 'ERROR', code: 1 }], 2],
    ['a version that it lacks', [{ ...hello(), versions: [9] }], 4],
  ] as const)(
    'server closes a client that sends %s with its code [W-068, W-092, W-143, W-431]',
    async (_, frames, code) => {
      const { port } = await pair('quic');
      const advance = stopTimers();
      const { connection, open } = await rawQuic(port);
      for (const frame of frames) open('uni', plain(frame));
      await advance(10_000);
      expect(connection.closeReason).toMatchObject({ code: 'closed', applicationCode: code });
    },
  );

  it('server stops each misrouted or rejected stream with its code, and keeps the connection [W-363, W-364, W-365, W-372, W-373, W-374, W-375, W-379, W-380]', async () => {
    const { server, port } = await pair('quic');
    server.pull('/j');
    server.publisher('/p');
    new Broker(server, { '/q': { maxQueuedBytes: 1 } });
    const { open } = await rawQuic(port);
    open('uni', plain(hello()));
    for (const [kind, path, stopCode, errorCode] of [
      ['uni', '/nothing', 8],
      ['uni', '/echo', 9],
      ['uni', '/p', 9],
      ['uni', '/q', 7],
      ['bidi', '/j', 9, 3],
      ['bidi', '/nothing', 8, 1],
    ] as const) {
      const stream = open(kind, plain(data(path), 'unfinished'), false);
      await until(() => stream.writeEnd);
      expect([stream.writeEnd, await readAll(stream)]).toMatchObject([
        { code: 'stopped', applicationCode: stopCode },
        errorCode === undefined ? plain() : plain({ kind: 'ERROR', code: errorCode }),
      ]);
    }
  });

  it('only the client sends a keep-alive, every ten seconds [W-095]', async () => {
    const { client, port } = await pair('quic');
    const advance = stopTimers();
    const proxy = await udpProxy(port);
    await client({}, quicAddress(proxy.port)).subscribe('/p').ready;
    await advance(0);
    const senders: string[] = [];
    proxy.passes = (sender) => senders.push(sender) > 0;
    for (let round = 0; round < 4; round++) {
      await advance(9999);
      expect(senders).toEqual([]);
      await advance(1);
      expect(senders.splice(0)).toEqual(['client', 'server']);
    }
  });

  it.each([
    ['server', {}, { idleTimeoutMs: Infinity }],
    ['client', { idleTimeoutMs: Infinity }, { keepAliveMs: 1 }],
  ])(
    '%s gives up a silent connection after thirty seconds [W-096]',
    async (side, serverOptions, clientOptions) => {
      const { client, port, errors } = await pair('quic', serverOptions);
      const advance = stopTimers();
      const proxy = await udpProxy(port);
      const subscription = client(
        { reconnect: false, ...clientOptions },
        quicAddress(proxy.port),
      ).subscribe('/p');
      const ends = side === 'server' ? errors : [];
      if (side === 'client') void codeOf(subscription.next()).then((code) => ends.push(code));
      await subscription.ready;
      await advance(0);
      proxy.passes = () => false;
      // The time of a client counts from its first packet without an answer (RFC 9000 §10.1).
      await advance(1);
      await advance(29_998);
      expect(ends).toEqual([]);
      await advance(2);
      expect(ends).toEqual(['connection-lost']);
    },
  );

  it('limit per key counts each path once, and no client without a key [W-107, W-413, W-423]', async () => {
    const { server, client, errors } = await pair('quic', { maxConnectionsPerPeer: 2 });
    new Broker(server, { '/q': {} });
    const peer = client({ reconnect: false });
    await peer.request('/q');
    // This connection carries control frames and payloads.
    await (await take(consume(peer, '/q'))).processed();
    await expect(peer.request('/echo')).rejects.toMatchObject({
      code: 'limit-exceeded',
      wireCode: 5,
    });
    for (const identity of [STRANGER, undefined, undefined, undefined]) {
      await client({ identity, reconnect: false }).request('/echo');
    }
    expect(errors).toEqual(['limit-exceeded']);
  });

  it('full server refuses a client before the handshake [W-412]', async () => {
    const { peer, port } = await pair('quic', { maxConnections: 1 });
    await peer.request('/echo');
    expect(await codeOf(rawQuic(port))).toBe('unreachable');
  });

  it('flood of handshakes gets Retry packets, is refused at the limit, and is dropped after ten seconds [W-434]', async () => {
    const { client, port } = await pair('quic', { retryAboveHandshakes: 2, maxHandshakes: 5 });
    const advance = stopTimers();
    const proxy = await udpProxy(port);
    const isRetry = ([first = 0]: Buffer): boolean => (first & 0xb0) === 0xb0;
    let retries = 0;
    // The flood proves its address, but finishes no handshake.
    proxy.passes = (sender, datagram) =>
      sender === 'client' || (isRetry(datagram) && ++retries > 0);
    const flood = client({ reconnect: false }, quicAddress(proxy.port));
    for (let index = 0; index < 5; index++) void codeOf(flood.request(`/${index}`));
    await settle();
    expect([retries, await codeOf(rawQuic(port))]).toEqual([3, 'unreachable']);
    await advance(10_000);
    // A closed connection stays for a moment, to answer late packets.
    await advance(5000);
    expect(await codeOf(rawQuic(port))).toBe('ok');
  });

  it('push without an acknowledgement fails after its time, and may have arrived', async () => {
    const { server, client, port } = await pair('quic');
    const advance = stopTimers();
    const seen = collect(server.pull('/j'));
    const proxy = await udpProxy(port);
    const peer = client({}, quicAddress(proxy.port));
    await peer.push('/j', 'a');
    proxy.passes = (sender) => sender === 'client';
    const push = peer.push('/j', 'b', { timeoutMs: 100 }).catch((error: unknown) => error);
    await advance(100);
    expect([await push, seen]).toMatchObject([
      { code: 'timeout', indeterminate: true },
      ['a', 'b'],
    ]);
  });

  it('publisher drops the copies for a subscriber that acknowledges nothing, beyond its limit of streams', async () => {
    const { server, client, port } = await pair('quic', { maxConcurrentUniStreams: 10 });
    stopTimers();
    const proxy = await udpProxy(port);
    await client({}, quicAddress(proxy.port)).subscribe('/p').ready;
    await settle();
    proxy.passes = () => false;
    const publisher = server.publisher('/p');
    for (let count = 0; count < 100; count++) publisher.publish('t', '');
    expect(publisher.dropped).toBe(90);
  });
});

describeQuic('pushes over QUIC', () => {
  it('24 parallel pushes of 2 MiB reach a puller that reads them in turn, with the default limits', async () => {
    const { server, peer } = await pair('quic');
    const jobs = server.pull('/j');
    const payload = Buffer.alloc(2 * 1_048_576);
    const options = { timeoutMs: Infinity };
    const pushes = Array.from({ length: 24 }, () => peer.push('/j', payload, options));
    for (let left = pushes.length; left > 0; left--) {
      expect((await (await take(jobs)).bytes({ maxBytes: Infinity })).length).toBe(payload.length);
    }
    await Promise.all(pushes);
  });

  it.each([
    ['streamed pushes', Array<number>(24).fill(131_072), true],
    ['small pushes behind a large one', [500_000, ...Array<number>(60).fill(30_000)], false],
  ])('%s reach a puller that starts late and reads them in turn', async (_, sizes, isStreamed) => {
    const { server, client } = await pair('quic', SMALL_WINDOWS);
    const advance = stopTimers();
    const jobs = server.pull('/j');
    const peer = client(SMALL_WINDOWS);
    const pushes = sizes
      .map((size) => Buffer.alloc(size))
      .map((bytes) => peer.push('/j', isStreamed ? Readable.from(bytes) : bytes));
    await advance(2000);
    for (const size of sizes) expect((await (await take(jobs)).bytes()).length).toBe(size);
    await Promise.all(pushes);
  });

  it('live stream does not hold up the later pushes to its path', async () => {
    const { server, client } = await pair('quic', SMALL_WINDOWS);
    const advance = stopTimers();
    const jobs = server.pull('/j');
    const peer = client(SMALL_WINDOWS);
    void codeOf(peer.push('/j', new PassThrough()));
    await take(jobs);
    const seen = collect(jobs);
    const pushes = Array.from({ length: 60 }, () => peer.push('/j', Buffer.alloc(30_000)));
    await advance(1000);
    await Promise.all(pushes);
    await until(() => seen.length === 60);
  });

  it('acknowledged pushes wait for a slow puller after their sender has closed', async () => {
    const { server, peer, errors } = await pair('quic', {
      endpointQueue: 1,
      maxConcurrentUniStreams: 3,
    });
    const advance = stopTimers();
    const jobs = server.pull('/j');
    // The first is in the queue, two wait for it, and the last ones are still inside QUIC.
    const sizes = [100_000, 1, 2, 3, 4];
    for (const size of sizes) await peer.push('/j', Buffer.alloc(size));
    expect(await peer.drain()).toBe(true);
    await advance(60_000);
    for (const size of sizes) expect((await (await take(jobs)).bytes()).length).toBe(size);
    expect(errors).toEqual([]);
  });

  it('draining server delivers every push that it has acknowledged', async () => {
    const { server, client } = await pair('quic');
    const seen = collect(server.pull('/j'));
    const peer = client({ reconnect: false });
    const acknowledged: string[] = [];
    const pushForEver = async (name: string): Promise<void> => {
      for (let count = 0; ; count++) {
        await peer.push('/j', `${name}${count}`);
        acknowledged.push(`${name}${count}`);
      }
    };
    const senders = ['a', 'b', 'c'].map((name) => codeOf(pushForEver(name)));
    await until(() => seen.length > 20);
    await server.drain(0);
    await Promise.all(senders);
    expect(seen).toEqual(expect.arrayContaining(acknowledged));
  });
});
