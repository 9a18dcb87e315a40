import { tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describeQuic, reserveUdpPort, udpProxy, udpSocket } from '@aepkit/testkit/quic';
import fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';

import type { QuicConnection, QuicError } from '../src/index.js';
import { CLIENT_KEY, closeOf, codeOf, dial, exchange, SERVER_KEY, startServer } from './support.js';

const HELLO = Buffer.from('hello');

type Exports = Record<string, (...numbers: number[]) => number>;
declare const WebAssembly: { Instance: new (...args: unknown[]) => { exports: Exports } };

/** Returns a function that makes the next call of an export panic, in the first new instance. */
function preparePanic(): (name: string) => void {
  const { Instance } = WebAssembly;
  let exports: Exports = {};
  const spy = vi.spyOn(WebAssembly, 'Instance').mockImplementationOnce(function (...args) {
    exports = { ...new Instance(...args).exports };
    return { exports };
  });
  onTestFinished(() => spy.mockRestore());
  // The module panics if it is asked about a connection that does not exist.
  return (name) => (exports[name] = () => exports.forget!(9999));
}

/** Resolves to `ok` if a connection can be used, or to the code of its error. */
const tryUsing = (connecting: Promise<QuicConnection>): Promise<string> =>
  codeOf(connecting.then((connection) => exchange(connection, HELLO)));

describeQuic('QUIC with bad input', () => {
  it('server lets in only a key for which isTrusted returns true', async () => {
    const answers: (() => unknown)[] = [
      () => false,
      () => Promise.resolve(true),
      () => JSON.parse('{') as unknown,
      () => true,
    ];
    const { port, connections } = await startServer({
      isTrusted: (key) => (key === CLIENT_KEY.fingerprint && answers.shift()!()) as boolean,
    });
    const results: string[] = [];
    for (const identity of [undefined, SERVER_KEY, ...answers.map(() => CLIENT_KEY)]) {
      results.push(await tryUsing(dial(port, { identity })));
    }
    expect(results).toEqual([...Array<string>(5).fill('untrusted'), 'ok']);
    expect(connections).toHaveLength(1);
  });

  it('handshake fails for an untrusted server and for another ALPN', async () => {
    const { port, connections } = await startServer();
    expect(await codeOf(dial(port, { isTrusted: () => false }))).toBe('untrusted');
    expect(await codeOf(dial(port, { alpn: 'h3' }))).toBe('wrong-alpn');
    expect(connections).toEqual([]);
  });

  it('client gives up a silent server after ten seconds', async () => {
    const clock = fakeClock();
    const silent = await udpSocket();
    let result: string | undefined;
    void codeOf(dial(silent.address().port)).then((code) => (result = code));
    await new Promise((resolve) => silent.once('message', resolve));
    await clock.advance(9999);
    expect(result).toBeUndefined();
    await clock.advance(1);
    expect(result).toBe('unreachable');
  });

  it('server survives damaged copies of real datagrams, and keeps its connections', async () => {
    const { port } = await startServer();
    const proxy = await udpProxy(port);
    const samples: Buffer[] = [];
    proxy.passes = (sender, datagram) => sender === 'server' || samples.push(datagram) > 0;
    const connection = await dial(proxy.port);
    await exchange(connection, Buffer.alloc(5000));

    const attacker = await udpSocket();
    const damages = fc.tuple(fc.nat(), fc.nat(60), fc.integer({ min: 1, max: 255 }), fc.nat(2400));
    for (const [index, [sample, at, bits, length]] of fc.sample(damages, 3000).entries()) {
      const datagram = Buffer.from(samples[sample % samples.length]!);
      datagram[at % datagram.length]! ^= bits;
      attacker.send(datagram.subarray(0, length), port, '127.0.0.1');
      if (index % 20 === 0) await tick();
    }
    expect([await exchange(connection, HELLO), await tryUsing(dial(port))]).toEqual([HELLO, 'ok']);
  });

  it.each(['receive', 'poll', 'flush', 'accept_stream', 'read_stream', 'write_stream'])(
    'panic in %s ends the connections of a server, which then serves again on its port',
    async (name) => {
      const panicIn = preparePanic();
      const errors: QuicError[] = [];
      const server = await startServer({ onError: (error) => errors.push(error) });
      const connection = await dial(server.port);
      await exchange(connection, HELLO);
      panicIn(name);
      // The client learns of it with its next packet, long before any idle timeout.
      await codeOf(exchange(connection, Buffer.alloc(20_000)));
      expect((await closeOf(connection)).code).toBe('lost');
      expect(server.connections[0]?.closeReason?.code).toBe('internal');
      expect(errors).toMatchObject([{ code: 'internal', cause: { name: 'RuntimeError' } }]);
      expect(await tryUsing(dial(server.port))).toBe('ok');
    },
  );

  it('client learns of a restart of its server, but not from another server with the same key', async () => {
    const port = await reserveUdpPort();
    const first = await startServer({ port });
    const twin = await startServer();
    const proxy = await udpProxy(port);
    const connection = await dial(proxy.port, { idleTimeoutMs: Infinity });
    await exchange(connection, HELLO);
    let packet: Buffer = Buffer.alloc(0);
    proxy.passes = (sender, datagram) => {
      if (sender === 'client') packet = datagram;
      return false;
    };
    const lost = codeOf(exchange(connection, Buffer.alloc(500)));
    await expect.poll(() => packet.length, { interval: 1 }).toBeGreaterThan(500);

    const attacker = await udpSocket();
    const responses: Buffer[] = [];
    attacker.on('message', (datagram) => responses.push(datagram));
    attacker.send(packet, twin.port, '127.0.0.1');
    await tryUsing(dial(twin.port));
    expect(responses).toEqual([]);

    first.stop();
    await tryUsing(dial(twin.port));
    await startServer({ port });
    proxy.passes = () => true;
    expect(await lost).toBe('lost');
  });

  it('invalid options are rejected', async () => {
    for (const bad of [
      { alpn: '' },
      { address: 'localhost' },
      { port: -1 },
      { maxConcurrentUniStreams: Infinity },
      { idleTimeoutMs: 0 },
    ]) {
      await expect(startServer(bad)).rejects.toThrow(RangeError);
    }
    await expect(dial(0)).rejects.toThrow(RangeError);
  });
});
