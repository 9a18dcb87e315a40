import { describe, expect, it } from 'vitest';

import type { Peer } from '../src/index.js';
import {
  chunk,
  codeOf,
  collect,
  data,
  FIN,
  pair,
  place,
  plain,
  rawClient,
  settle,
  textOf,
  type Transport,
  TRANSPORTS,
  until,
  whole,
} from './support.js';

const numbers = (count: number): string[] => Array.from({ length: count }, (_, n) => `${n}`);

/** Sends one message in each microtask, to hit every step of the calls that are ahead. */
async function sendEachMicrotask(send: () => void, count: number): Promise<void> {
  for (let n = 0; n < count; n++) {
    send();
    await Promise.resolve();
  }
}

/** Returns a client that has one stream, which a first request holds until `release`. */
async function blocked(transport: Transport) {
  const at = await place(transport);
  const server = await at.start({ maxConcurrentBidiStreams: 1 });
  const seen: string[] = [];
  let isReleased = false;
  server.reply('/work', async (request) => {
    seen.push(await request.text());
    await until(() => isReleased);
    return 'done';
  });
  const peer = at.client({ maxConcurrentBidiStreams: 1, maxLocalStreams: 1, maxParkedReverse: 0 });
  const send = (text: string, options?: Parameters<Peer['request']>[2]): Promise<string> =>
    textOf(peer.request('/work', text, options));
  const first = codeOf(send('0'));
  await until(() => seen.length === 1);
  return { peer, seen, send, first, release: () => (isReleased = true) };
}

describe.each(TRANSPORTS)('over %s', (transport) => {
  it('sends calls that waited for the connection before those made as it opens', async () => {
    const at = await place(transport);
    const seen = collect((await at.start()).pull('/jobs'));
    const pushes: Promise<void>[] = [];
    const push = (): void => void pushes.push(peer.push('/jobs', `${pushes.length}`));
    const peer = at.client({
      ordering: 'reassemble',
      onStatus: ({ type }) => type === 'connected' && void sendEachMicrotask(push, 20),
    });
    push();
    push();
    await until(() => seen.length === 22);
    await Promise.all(pushes);
    expect(seen).toEqual(numbers(22));
  });

  it('delivers a large message before the small ones that follow it', async () => {
    const { server, peer } = await pair(transport);
    const seen = collect(server.pull('/jobs'));
    const texts = ['first', 'large'.repeat(500), 'small', 'last'];
    await peer.push('/jobs', texts[0]!);
    await Promise.all(texts.slice(1).map((text) => peer.push('/jobs', text)));
    await until(() => seen.length === texts.length);
    expect(seen).toEqual(texts);
  });

  it('sends nothing for a call that is aborted right after it was made', async () => {
    const { server, peer } = await pair(transport);
    const seen = collect(server.pull('/jobs'));
    await peer.push('/jobs', 'first');
    const controller = new AbortController();
    const { signal } = controller;
    const calls = [peer.push('/jobs', 'x', { signal }), peer.request('/jobs', 'x', { signal })];
    controller.abort();
    const reason = { code: 'canceled', indeterminate: false };
    expect(await Promise.allSettled(calls)).toMatchObject([{ reason }, { reason }]);
    await peer.push('/jobs', 'last');
    await until(() => seen.includes('last'));
    expect(seen).toEqual(['first', 'last']);
  });

  describe('while no stream is free', () => {
    it('keeps calls in order, also those made as streams come free', async () => {
      const { seen, send, first, release } = await blocked(transport);
      const calls: Promise<string>[] = [];
      const call = (): void => void calls.push(send(`${calls.length + 1}`));
      await sendEachMicrotask(call, 5);
      release();
      await first;
      await sendEachMicrotask(call, 10);
      await Promise.all(calls);
      expect(seen).toEqual(numbers(16));
    });

    it('drops the first, a middle and the last call on abort, and sends the rest', async () => {
      const { seen, send, release } = await blocked(transport);
      const controller = new AbortController();
      const { signal } = controller;
      const calls = ['x', '1', 'x', '2', 'x'].map((text) =>
        codeOf(send(text, text === 'x' ? { signal } : {})),
      );
      await settle();
      controller.abort();
      calls.push(codeOf(send('3')));
      release();
      expect((await Promise.all(calls)).join(' ')).toBe('canceled ok canceled ok canceled ok');
      expect(seen).toEqual(numbers(4));
    });

    it('sends the waiting calls in order during a drain', async () => {
      const { peer, seen, send, release } = await blocked(transport);
      const calls = ['1', '2', '3'].map((text) => send(text));
      const draining = peer.drain();
      release();
      await Promise.all(calls);
      expect(await draining).toBe(true);
      expect(seen).toEqual(numbers(4));
    });

    it('rejects every waiting call, and sends none, when the client closes', async () => {
      const { peer, seen, send, first, release } = await blocked(transport);
      const calls = Promise.all([first, ...['1', '2', '3'].map((text) => codeOf(send(text)))]);
      await settle();
      expect(await peer.drain(0)).toBe(false);
      release();
      expect(await calls).toEqual(['shutdown', 'shutdown', 'shutdown', 'shutdown']);
      await settle();
      expect(seen).toEqual(['0']);
    });
  });
});

it('makes a complete message wait for the slot that an unfinished header holds', async () => {
  const { server, path } = await pair('unix', { maxHeaderStreams: 1 });
  const seen = collect(server.pull('/jobs'));
  const client = await rawClient(path);
  const bytes = plain(data('/jobs'), 'slow');
  const slow = client.open(chunk(bytes.subarray(0, 4)));
  await settle();
  client.open(whole(data('/jobs'), 'complete'));
  await settle();
  expect(seen).toEqual([]);
  slow.socket.write(plain(chunk(bytes.subarray(4)), FIN));
  await until(() => seen.length === 2);
  expect(seen).toEqual(['slow', 'complete']);
});
