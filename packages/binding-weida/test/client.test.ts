// The server here is scripted, and shares no code with the binding.
import { createId } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { connect as connectWeida, type Peer, serve } from '@aepkit/weida';
import { expect, it, onTestFinished, vi } from 'vitest';

import { connect, type WeidaClientOptions } from '../src/client/index.js';

const FIRST = buildWire({ id: 'first', seq: 0 });
const SECOND = buildWire({ id: 'second', seq: 1 });

async function start(options: WeidaClientOptions = {}) {
  const address = `weida+inproc://${createId().toLowerCase()}`;
  const server = await serve(address);
  const client = connect(address, { minBackoffMs: 1, maxBackoffMs: 1, ...options });
  onTestFinished(async () => {
    await client.close();
    await server.close();
  });

  /** Serves one reply for each request for a stream, and returns those requests. */
  function stream(...replies: (() => AsyncIterable<Uint8Array>)[]): unknown[] {
    const requests: unknown[] = [];
    server.reply('/stream', async (request) => {
      requests.push(await request.json());
      request.replyHeader.contentType = 'application/x-ndjson';
      return replies.shift()?.();
    });
    return requests;
  }
  return { address, server, client, stream };
}

function byteByByte(...lines: readonly string[]) {
  return async function* (): AsyncGenerator<Uint8Array> {
    for (const byte of Buffer.from(`${lines.join('\n')}\n`)) yield Uint8Array.of(byte);
  };
}

it('sends the same bytes again after a 503, and resolves with the receipt', async () => {
  const { server, client } = await start();
  const bodies: string[] = [];
  server.reply('/events', async (request) => {
    bodies.push(await request.text());
    return JSON.stringify(bodies.length === 1 ? { status: 503 } : { accepted: 1 });
  });
  expect(await client.send([FIRST])).toMatchObject({ accepted: 1 });
  expect(bodies).toEqual([`${FIRST.json}\n`, `${FIRST.json}\n`]);
});

it('retries on a new connection after a timeout', async () => {
  const { address, server, client } = await start({ requestTimeoutMs: 50, maxAttempts: 2 });
  server.reply('/events', () => new Promise<string>(() => undefined));
  const request = vi.spyOn(Object.getPrototypeOf(connectWeida(address)) as Peer, 'request');
  onTestFinished(() => request.mockRestore());
  await expect(client.send([FIRST])).rejects.toThrow("didn't respond within 50 ms");
  expect(new Set(request.mock.contexts).size).toBe(2);
});

it.each(['ok', '{}', '{"status":200}'])(
  "doesn't take the reply %s for a receipt",
  async (reply) => {
    const { server, client } = await start();
    server.reply('/events', () => reply);
    await expect(client.send([FIRST])).rejects.toMatchObject({ code: 'unexpected-response' });
  },
);

it('gives up at once on a weida server that has no Events', async () => {
  const { client } = await start();
  await expect(client.send([FIRST])).rejects.toMatchObject({ code: 'not-found' });
  await expect(Array.fromAsync(client.subscribe())).rejects.toThrow('does not serve Events');
});

it('skips unknown notices and broken lines, and drops a repeat after reconnecting', async () => {
  const { client, stream } = await start();
  const requests = stream(
    byteByByte('["later",1]', '[broken', '{broken', FIRST.json),
    byteByByte(FIRST.json, SECOND.json),
  );
  const ids: string[] = [];
  for await (const { id } of client.subscribe({ from: 'all' })) {
    if (ids.push(id) === 2) break;
  }
  expect(ids).toEqual(['first', 'second']);
  expect(requests[0]).toMatchObject({ from: 'all' });
});

it('asks for what follows the positions that it is given', async () => {
  const { client, stream } = await start();
  const requests = stream(byteByByte(SECOND.json));
  const from = [{ session: FIRST.event.session ?? '', epoch: 0, seq: 0 }];
  for await (const event of client.subscribe({ from, filter: { type: SECOND.event.type } })) {
    expect(event.id).toBe('second');
    break;
  }
  expect(requests[0]).toEqual({
    filter: { type: SECOND.event.type },
    from,
    live: true,
    cursor: '',
  });
});

it('refuses an invalid address, and QUIC without a key, before it connects', () => {
  expect(() => connect('http://127.0.0.1')).toThrow(TypeError);
  expect(() => connect(`weida://sha256:${'0'.repeat(64)}@127.0.0.1:7443`)).toThrow(TypeError);
});
