import { getEventListeners } from 'node:events';

import { fakeClock, fakeRandom } from '@aepkit/testkit/fake-clock';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { connect as connectHttp, type HttpClientOptions } from '../src/http/index.js';
import { cursor, serve, sessionEvents } from './socket/agent-script.js';
import { collect, scripted, tick } from './socket/scripted-socket.js';

const LONG_BACKOFF = { minBackoffMs: 30_000 };

function fakePage() {
  const window = new EventTarget();
  const document = Object.assign(new EventTarget(), {
    visibilityState: 'visible',
    baseURI: 'https://app.test/chat',
  });
  vi.stubGlobal('document', document);
  vi.stubGlobal('addEventListener', window.addEventListener.bind(window));
  onTestFinished(() => void vi.unstubAllGlobals());
  return {
    turn(visibilityState: string) {
      Object.assign(document, { visibilityState }).dispatchEvent(new Event('visibilitychange'));
    },
    goOnline: () => window.dispatchEvent(new Event('online')),
    listeners: () => [
      ...getEventListeners(window, 'online'),
      ...getEventListeners(document, 'visibilitychange'),
    ],
  };
}

describe('over WebSocket', () => {
  it('a tab that wakes up with a dead socket resumes on a new one', async () => {
    const page = fakePage();
    const { client, clock, socket, sockets } = scripted({ url: '/aep?chat=7' });
    const read = collect(client.subscribe());
    serve(socket(), cursor('c1'));
    page.turn('hidden');
    await clock.advance(10_000);
    expect(sockets).toHaveLength(1);

    page.turn('visible');
    await clock.advance(3000);
    serve(sockets[1]!, cursor('c1'), sessionEvents('s')('attention.requested'));
    await tick();
    expect(socket().url).toBe('wss://app.test/aep/socket?chat=7');
    expect(read.ids()).toEqual(['s-0']);
    await client.close();
    expect(page.listeners()).toEqual([]);
  });

  it('a socket that answers the ping is kept', async () => {
    const page = fakePage();
    const { client, clock, socket, sockets } = scripted();
    client.subscribe();
    serve(socket());
    page.turn('visible');
    socket().say({ ...socket().frames('ping')[0], type: 'pong' });
    await clock.advance(10_000);
    expect(sockets).toHaveLength(1);
    await client.close();
  });

  it('coming online ends a backoff, and gives up on an attempt that hangs', async () => {
    const page = fakePage();
    const { client, clock, socket, sockets } = scripted(LONG_BACKOFF);
    client.subscribe();
    serve(socket()).end();
    page.goOnline();
    expect(sockets).toHaveLength(2);
    page.goOnline();
    await clock.advance(2500);
    expect(sockets[1]!.closedWith).toBe(1000);
    await client.close();
  });
});

describe('over HTTP', () => {
  /** Subscribes to an endpoint that gives every request the same response. */
  async function subscribe(respond: (init: RequestInit) => Response, options?: HttpClientOptions) {
    const clock = fakeClock();
    fakeRandom(0);
    const fetch = vi.fn((_url: string, init: RequestInit) => Promise.resolve(respond(init)));
    const client = connectHttp('/aep?chat=7', { fetch, ...options });
    onTestFinished(() => client.close());
    void Array.fromAsync(client.subscribe().items());
    await tick();
    return { client, clock, fetch };
  }

  it('a tab that wakes up replaces its stream', async () => {
    const page = fakePage();
    const { client, clock, fetch } = await subscribe(({ signal }) => {
      const body = new ReadableStream({
        start: (stream) => signal!.addEventListener('abort', () => stream.error()),
      });
      return new Response(body, { headers: { 'content-type': 'text/event-stream' } });
    });
    page.turn('visible');
    await tick();
    await clock.advance(500);
    expect(fetch).toHaveBeenCalledTimes(2);
    await client.close();
    expect(page.listeners()).toEqual([]);
  });

  it.each([
    ['ends a backoff', {}, 2],
    ['respects Retry-After', { 'retry-after': '20' }, 1],
  ])('coming online %s', async (_, headers, requests) => {
    const page = fakePage();
    const { fetch } = await subscribe(
      () => new Response('', { status: 503, headers }),
      LONG_BACKOFF,
    );
    page.goOnline();
    await tick();
    expect(fetch).toHaveBeenCalledTimes(requests);
  });

  it.each([undefined, 'include'] as const)(
    'requests keep the query, and have the credentials %s',
    async (credentials) => {
      fakePage();
      const respond = () => new Response('{}', { status: 401 });
      const { client, fetch } = await subscribe(respond, credentials && { credentials });
      await expect(client.send(sessionEvents('s')('run.started'))).rejects.toThrow('401');
      const requests = fetch.mock.calls.map(([url, init]) => {
        const { pathname, searchParams } = new URL(url);
        return [pathname, searchParams.get('chat'), init.credentials];
      });
      expect(requests).toEqual([
        ['/aep/stream', '7', credentials],
        ['/aep/events', '7', credentials],
      ]);
    },
  );
});
