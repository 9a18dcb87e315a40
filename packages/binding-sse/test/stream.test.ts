// `streamEvents` and `readStream`, without a backend.
import { EventEmitter, on, once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import { EnvelopeError } from '@aepkit/envelope';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildSession, buildWire, tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { serve } from '@hono/node-server';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { readStream, type ReadStreamOptions } from '../src/client.js';
import { RouteError, type Source, streamEvents, type StreamOptions } from '../src/index.js';
import { openStream, streamUrl } from '../src/open-stream.js';
import { datas, messages } from './support.js';

const URL = 'http://test/stream';

const get = (source: Source, query = '', options?: StreamOptions, init?: RequestInit) =>
  streamEvents(new Request(URL + query, init), source, options);

/** A source with 10 KB Events and no end. */
function endless() {
  const state = { pulled: 0, hasEnded: false };
  function* source() {
    try {
      for (; ; state.pulled += 1) yield buildWire({ subject: 'x'.repeat(10_000) });
    } finally {
      state.hasEnded = true;
    }
  }
  return { state, source };
}

describe('streamEvents', () => {
  it('streamEvents sends every form of Event with its id, and gap markers in place', async () => {
    const [a, b, c, d] = buildSession(4, { first: 5 });
    const earliest = { session: 's1', epoch: 0, seq: 5 };
    const response = await get(() => [
      { type: 'exhausted', ...earliest },
      a!.json,
      b!.event,
      c!,
      { type: 'event', ...d! },
    ]);
    const text = await response.text();
    expect(response.headers.get('content-type')).toBe('text/event-stream');
    expect(datas(text)).toEqual([a, b, c, d].map((wire) => wire!.json));
    expect(messages(text).map((message) => message.split('\n').at(-1))).toEqual([
      ': stream',
      ': replay-exhausted s1 0:5',
      ...[5, 6, 7, 8].map((seq) => `id: s1:0:${seq}`),
      ': replay-complete',
    ]);
  });

  it("streamEvents doesn't parse a replay buffer's Events", async () => {
    const buffer = new ReplayBuffer();
    const [wire] = buildSession(1);
    buffer.admit(wire!);
    using parse = vi.spyOn(JSON, 'parse');
    const response = await get(() => buffer.follow('all', { live: false }));
    expect(await response.text()).toContain(wire!.json);
    expect(parse).not.toHaveBeenCalledWith(wire!.json);
  });

  const position = { session: 'a:b', epoch: 1, seq: 7 };
  it.each([
    ['', {}, { from: undefined, live: true, filter: undefined, capture: undefined }],
    ['?from=all&live=0', {}, { from: 'all', live: false }],
    [`?from=${JSON.stringify([position])}`, {}, { from: [position] }],
    ['', { 'last-event-id': 'a:b:1:7' }, { from: [position] }],
    ['?filter={"agent":"a"}&capture=none', {}, { filter: { agent: 'a' }, capture: 'none' }],
  ])('the source gets the query %j with the headers %j', async (query, headers, expected) => {
    const source = vi.fn<Source>(() => []);
    await get(source, query, { applies: ['filter', 'capture'] }, { headers });
    expect(source.mock.calls).toMatchObject([[expected]]);
  });

  it.each<[string, StreamOptions]>([
    ['?from=[1]', {}],
    ['?from=all&from=all', {}],
    ['?filter=[]', { applies: ['filter'] }],
    ['?capture=everything', { applies: ['capture'] }],
    ['?filter={"agent":"a"}', { applies: ['capture'] }],
    ['?capture=metadata', { applies: ['filter'] }],
  ])('streamEvents refuses %s with %j, and never ignores it', async (query, options) => {
    const source = vi.fn<Source>(() => []);
    const response = await get(source, query, options);
    expect([response.status, await response.json()]).toMatchObject([
      400,
      { error: 'invalid-filter' },
    ]);
    expect(source).not.toHaveBeenCalled();
  });

  it('a filter or ceiling that removes nothing needs no support', async () => {
    expect((await get(() => [], '?filter={}&capture=full')).status).toBe(200);
  });

  it.each([
    [new RouteError(403, 'forbidden', 'not yours'), 403, 0],
    [new Error('secret'), 503, 1],
  ])('a source that starts with %s gives the status %i', async (error, status, reports) => {
    const onError = vi.fn();
    const response = await get(() => Promise.reject(error), '', { onError });
    expect(response.status).toBe(status);
    expect(await response.text()).not.toContain('secret');
    expect(onError).toHaveBeenCalledTimes(reports);
  });

  it.each(['WWW-Authenticate', 'www-authenticate'])('a refusal keeps its %s', async (name) => {
    const error = new RouteError(401, 'unauthorized', 'log in', { headers: { [name]: 'Bearer' } });
    const response = await get(() => Promise.reject(error));
    expect(response.headers.get(name)).toBe('Bearer');
  });

  it.each([
    ['an error', () => Promise.reject(new Error('secret')), Error],
    ['a RouteError', () => Promise.reject(new RouteError(403, 'forbidden', 'late')), RouteError],
    ['an invalid Event', () => Promise.resolve('{"secret":1}'), EnvelopeError],
  ])('%s in the middle of a stream ends it as unavailable', async (_, next, kind) => {
    const onError = vi.fn();
    async function* source() {
      yield buildWire();
      yield await next();
    }
    const text = await (await get(source, '', { onError })).text();
    expect(messages(text)).toMatchObject([': stream', /^event/, ': unavailable'].map(toMatcher));
    expect(onError.mock.calls).toEqual([[expect.any(kind)]]);
  });

  it('a source is pulled only as fast as its consumer reads, and ends when that leaves', async () => {
    const { state, source } = endless();
    const reader = (await get(source)).body!.getReader();
    await tick();
    const { pulled } = state;
    expect(pulled).toBeLessThan(10);
    for (let count = 0; count < 20; count += 1) await reader.read();
    expect(state.pulled).toBeGreaterThan(pulled);
    await reader.cancel();
    await expect.poll(() => state.hasEnded).toBe(true);
  });

  it('a consumer that reads nothing for 30 s is disconnected', async () => {
    const clock = fakeClock();
    const { state, source } = endless();
    const response = await get(source);
    await clock.advance(29_000);
    expect(state.hasEnded).toBe(false);
    await clock.advance(1_000);
    expect(state.hasEnded).toBe(true);
    expect(messages(await response.text()).at(-1)).toBe(': slow-consumer');
  });

  it('a quiet stream gets a ping after 5 s', async () => {
    const clock = fakeClock();
    const response = await get(({ signal }) => new ReplayBuffer().follow('all', { signal }));
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    await reader.read();
    await clock.advance(5_000);
    expect((await reader.read()).value).toBe(': ping\n\n');
    await reader.cancel();
  });

  it('the source ends if the client left before the response', async () => {
    const { state, source } = endless();
    await get(source, '', {}, { signal: AbortSignal.abort() });
    await expect.poll(() => state.hasEnded).toBe(true);
  });

  it('a source that is still starting learns that the client has left', async () => {
    const left = new AbortController();
    const onError = vi.fn();
    const source: Source = ({ signal }) => once(new EventEmitter(), 'never', { signal });
    const response = get(source, '', { onError }, { signal: left.signal });
    left.abort();
    expect((await response).body).toBeNull();
    expect(onError).not.toHaveBeenCalled();
  });

  it('an iterator that is waiting and ignores the signal is still ended', async () => {
    const bus = new EventEmitter();
    const response = await get(() => on(bus, 'event') as AsyncIterable<never>);
    await response.body!.cancel();
    await expect.poll(() => bus.listenerCount('event')).toBe(0);
  });

  it('gap markers wait for the consumer too', async () => {
    let pulled = 0;
    const earliest = { session: 'x'.repeat(4000), epoch: 0, seq: 1 };
    const response = await get(function* () {
      for (; ; pulled += 1) yield { type: 'exhausted', ...earliest };
    });
    await tick();
    expect(pulled).toBeLessThan(30);
    await response.body!.cancel();
  });
});

function toMatcher(expected: string | RegExp): unknown {
  return typeof expected === 'string' ? expected : expect.stringMatching(expected);
}

describe('readStream', () => {
  const read = (body: ConstructorParameters<typeof Response>[0], options?: ReadStreamOptions) => {
    const headers = { 'content-type': 'text/event-stream' };
    const fetch = () => Promise.resolve(new Response(body, { headers }));
    return readStream(URL, { fetch, ...options });
  };

  it('readStream follows a buffer on a real server, and leaving the loop ends the source', async () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    const events = buildSession(5);
    for (const wire of events.slice(0, 4)) buffer.admit(wire);
    let sourceSignal: AbortSignal | undefined;
    const source: Source = ({ from, live, signal }) => {
      sourceSignal = signal;
      return buffer.follow(from, { live, signal });
    };
    const server = serve({
      fetch: (request) => streamEvents(request, source),
      hostname: '127.0.0.1',
      port: 0,
      overrideGlobalObjects: false,
    }) as Server;
    onTestFinished(() => server.close().closeAllConnections());
    await once(server, 'listening');

    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const seen: unknown[] = [];
    for await (const item of readStream(url, { from: [{ session: 's1', epoch: 0, seq: 0 }] })) {
      seen.push(item.type === 'event' ? item.event.seq : item);
      if (seen.length === 3) buffer.admit(events[4]!);
      if (seen.length === 4) break;
    }
    const earliest = { session: 's1', epoch: 0, seq: 2 };
    expect(seen).toEqual([{ type: 'exhausted', ...earliest }, 2, 3, 4]);
    await expect.poll(() => sourceSignal?.aborted).toBe(true);
  });

  it('leaving the loop ends the source, even if fetch ignores its signal', async () => {
    const { state, source } = endless();
    const items = readStream(URL, { fetch: () => get(source) });
    await items.next();
    await items.return();
    await expect.poll(() => state.hasEnded).toBe(true);
  });

  it('aborting ends a silent stream, even if fetch ignores its signal', async () => {
    const controller = new AbortController();
    const cancel = vi.fn();
    const body = new ReadableStream(
      { pull: () => controller.abort(), cancel },
      { highWaterMark: 0 },
    );
    const response = new Response(body, { headers: { 'content-type': 'text/event-stream' } });
    const fetch = () => Promise.resolve(response);
    const items = readStream(URL, { fetch, signal: controller.signal });
    expect(await items.next()).toMatchObject({ done: true });
    expect(cancel).toHaveBeenCalledOnce();
  });

  it('a response that arrives after an abort is cancelled', async () => {
    const cancel = vi.fn();
    const headers = { 'content-type': 'text/event-stream' };
    const fetch = () => Promise.resolve(new Response(new ReadableStream({ cancel }), { headers }));
    await openStream(URL, {}, { fetch, signal: AbortSignal.abort() });
    expect(cancel).toHaveBeenCalledOnce();
  });

  it("readStream sends its token and filter, and throws the endpoint's refusal", async () => {
    const fetch = vi.fn((url: string, init: RequestInit) =>
      streamEvents(new Request(url, init), () => []),
    );
    const items = readStream(URL, { fetch, token: 'secret', filter: { agent: 'a' } });
    await expect(items.next()).rejects.toMatchObject({ status: 400, code: 'invalid-filter' });
    expect(fetch.mock.calls[0]?.[1].headers).toMatchObject({ authorization: 'Bearer secret' });
  });

  it.each([
    [': slow-consumer\n\n', {}, { name: 'StreamError', code: 'slow-consumer' }],
    [`data: ${'x'.repeat(2000)}\n\n`, { maxMessageBytes: 1000 }, { code: 'too-large' }],
    ['data: 日本語日本語\n'.repeat(60), { maxMessageBytes: 1000 }, { code: 'too-large' }],
    [': stream until replay-complete\n\n', { live: false }, { code: 'cut' }],
    ['data: {}\n\n', {}, { name: 'EnvelopeError' }],
  ])('readStream yields what came first, and then throws at %.20s', async (end, options, error) => {
    const items = read(`data: ${buildWire().json}\n\n${end}`, options);
    expect((await items.next()).value).toMatchObject({ type: 'event' });
    await expect(items.next()).rejects.toMatchObject(error);
  });

  it("a fragment in the URL doesn't swallow the query", () => {
    expect(streamUrl(`${URL}#a?b`, { capture: 'none' })).toBe(`${URL}?capture=none`);
  });

  it("openStream cancels a body that isn't an event stream", async () => {
    const cancel = vi.fn();
    const fetch = () => Promise.resolve(new Response(new ReadableStream({ cancel })));
    expect(await openStream(URL, {}, { fetch })).toMatchObject({ status: 200 });
    expect(cancel).toHaveBeenCalled();
  });

  it('readStream says when the endpoint withholds text', async () => {
    const items = read(': text-withheld: send a token with the scope observe to read text\n\n');
    expect((await items.next()).value).toEqual({ type: 'withheld' });
  });

  it('readStream says when the connection breaks', async () => {
    const items = read(new ReadableStream({ pull: (stream) => stream.error(new TypeError()) }));
    await expect(items.next()).rejects.toMatchObject({ name: 'StreamError', code: 'cut' });
  });

  it('readStream gives up on a silent endpoint', async () => {
    const items = read(new ReadableStream(), { idleTimeoutMs: 1 });
    await expect(items.next()).rejects.toMatchObject({ code: 'silent' });
  });

  it('aborting ends readStream without an error or further Events', async () => {
    const stop = new AbortController();
    const items = read(`data: ${buildWire().json}\n\n`.repeat(2), { signal: stop.signal });
    await items.next();
    stop.abort();
    expect(await items.next()).toEqual({ done: true, value: undefined });
  });
});
