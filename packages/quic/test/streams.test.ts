import '@aepkit/testkit/home-guard';

import { generateKeyPairSync, randomBytes } from 'node:crypto';

import { describeQuic, reserveUdpPort, udpProxy } from '@aepkit/testkit/quic';
import { expect, it } from 'vitest';

import { createIdentity, type ListenOptions, QuicClient } from '../src/index.js';
import { CLIENT_KEY, closeOf, codeOf, dial, exchange, readAll, startServer } from './support.js';

const HELLO = Buffer.from('hello');

/** Returns both ends of a connection. */
async function connectPair(options?: Partial<ListenOptions>) {
  const server = await startServer(options, () => undefined);
  const ours = await dial(server.port);
  await expect.poll(() => server.connections.length, { interval: 1 }).toBe(1);
  return { ours, theirs: server.connections[0]! };
}

describeQuic('streams of QUIC', () => {
  it('server with an Ed25519 key echoes, and knows the key and address of its client', async () => {
    const pem = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
    const identity = createIdentity(pem.toString());
    const { port, connections } = await startServer({ identity });
    const connection = await dial(port, { isTrusted: () => true });
    expect(await exchange(connection, HELLO)).toEqual(HELLO);
    expect(connection.peerFingerprint).toBe(identity.fingerprint);
    expect(connections).toMatchObject([
      { peerFingerprint: CLIENT_KEY.fingerprint, remoteAddress: '127.0.0.1' },
    ]);
  });

  it('bytes arrive whole and in order if every twentieth datagram is lost', async () => {
    const proxy = await udpProxy((await startServer()).port);
    let count = 0;
    proxy.passes = () => ++count % 20 !== 0;
    const bytes = randomBytes(300_000);
    expect(bytes.equals(await exchange(await dial(proxy.port), bytes))).toBe(true);
  });

  it('reset and stop reach the peer with their codes', async () => {
    const { ours, theirs } = await connectPair();
    const stream = await ours.open('bidi');
    await stream.write(HELLO);
    const accepted = (await theirs.accept('bidi'))!;
    accepted.stop(7);
    accepted.reset(8);
    await expect(readAll(stream)).rejects.toMatchObject({ code: 'reset', applicationCode: 8 });
    await expect(stream.end()).rejects.toMatchObject({ code: 'stopped', applicationCode: 7 });
  });

  it('stop that comes before the stream is accepted is not lost', async () => {
    const { ours, theirs } = await connectPair();
    const stream = await ours.open('bidi');
    stream.stop(7);
    await stream.end(HELLO);
    expect((await theirs.accept('bidi'))?.writeEnd).toMatchObject({ applicationCode: 7 });
  });

  it('sender waits for the window of its reader, and for a free stream', async () => {
    const { ours, theirs } = await connectPair({
      streamReceiveWindowBytes: 1000,
      maxConcurrentUniStreams: 1,
    });
    const stream = await ours.open('uni');
    expect([stream.tryWrite(Buffer.alloc(5000)), ours.tryOpen('uni')]).toEqual([1000, undefined]);
    const [bytes] = await Promise.all([theirs.accept('uni').then(readAll), stream.end(HELLO)]);
    expect([bytes.length, await codeOf(ours.open('uni'))]).toEqual([1005, 'ok']);
    expect(() => stream.tryWrite(HELLO)).toThrow(TypeError);
  });

  it('acknowledged streams stay readable after the close, and a cut one ends with its code', async () => {
    const { ours, theirs } = await connectPair();
    const large = randomBytes(100_000);
    await (await ours.open('uni')).write(HELLO);
    await (await ours.open('uni')).end(large);
    ours.close(9);
    await theirs.accept('bidi');
    const [cut, whole] = [theirs.tryAccept('uni'), theirs.tryAccept('uni')];
    await expect(readAll(cut)).rejects.toMatchObject({ code: 'closed', applicationCode: 9 });
    expect(large.equals(await readAll(whole))).toBe(true);
    expect(await codeOf(theirs.open('uni'))).toBe('closed');
  });

  it('connections of a client to one server share a socket, and close separately', async () => {
    const server = await startServer();
    // The proxy answers only the port that has sent last.
    const { port } = await udpProxy(server.port);
    const client = new QuicClient({ alpn: 'test', isTrusted: () => true });
    const [first, second] = await Promise.all([1, 2].map(() => client.connect('127.0.0.1', port)));
    await exchange(first!, HELLO);
    await exchange(second!, HELLO);
    server.connections[0]!.close(3);
    expect((await closeOf(first!)).applicationCode).toBe(3);
    expect(await exchange(second!, HELLO)).toEqual(HELLO);
    second!.close();
  });

  it('closed server refuses new clients, and frees its port after its last connection', async () => {
    const port = await reserveUdpPort();
    const server = await startServer({ port });
    const connection = await dial(port);
    await exchange(connection, HELLO);
    server.close();
    expect([await codeOf(dial(port)), await codeOf(startServer({ port }))]).toEqual([
      'unreachable',
      'unavailable',
    ]);
    expect(await exchange(connection, HELLO)).toEqual(HELLO);
    server.stop();
    expect([await codeOf(dial(port)), await codeOf(startServer({ port }))]).toEqual([
      'unreachable',
      'ok',
    ]);
  });
});
