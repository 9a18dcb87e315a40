import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';

import { buildSession, buildWire, rawClient } from '@aepkit/testkit';
import { serve } from '@hono/node-server';
import { expect, it, onTestFinished, vi } from 'vitest';

import { receiveEvents, type ReceiveOptions, RouteError, type WireEvent } from '../src/index.js';
import { head, lines } from './support.js';

const HEADERS = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };

function request(body: string | Uint8Array<ArrayBuffer>, headers = {}, method = 'POST'): Request {
  return new Request('http://test/events', { method, body, headers: { ...HEADERS, ...headers } });
}

async function outcomeOf(responding: Promise<Response>): Promise<object> {
  const response = await responding;
  return { status: response.status, ...((await response.json()) as object) };
}

it('receiveEvents passes a batch on byte for byte, and answers only after the callback', async () => {
  const events = buildSession(3, { data: { text: 'zwölf 👍' } });
  const stored = Promise.withResolvers<undefined>();
  const handle = vi.fn((_events: WireEvent[]) => stored.promise);
  const answered = vi.fn();
  const body = new Uint8Array(gzipSync(lines(events)));
  const outcome = outcomeOf(receiveEvents(request(body, { 'content-encoding': 'gzip' }), handle));
  void outcome.then(answered);

  await expect.poll(() => handle).toHaveBeenCalledOnce();
  expect(handle.mock.calls[0]?.[0].map(({ json }) => json)).toEqual(events.map(({ json }) => json));
  expect(answered).not.toHaveBeenCalled();
  stored.resolve(undefined);
  expect(await outcome).toEqual({ status: 202, accepted: 3 });
});

const one = buildWire();
const command = buildWire({ type: 'control.cancel', seq: undefined, data: {} });

it.each<[string, Request, ReceiveOptions, object]>([
  ['another method', request(one.json, {}, 'PUT'), {}, { status: 405 }],
  ['another version', request(one.json, { 'aep-version': '9' }), {}, { status: 426 }],
  ['another media type', request(one.json, { 'content-type': 'text/plain' }), {}, { status: 415 }],
  [
    'no body',
    new Request('http://test/events', {
      method: 'POST',
      headers: { ...HEADERS, 'content-type': 'application/json' },
    }),
    {},
    { status: 400 },
  ],
  ['an invalid line', request(`${one.json}\n\n{}`), {}, { status: 400, index: 1, line: 3 }],
  ['a command', request(lines([one, command])), {}, { error: 'command-refused', index: 1 }],
  ['a large Event', request(one.json), { maxEventBytes: 10 }, { status: 413 }],
  ['a large body', request(lines([one])), { maxBodyBytes: one.json.length }, { status: 413 }],
  ['too many Events', request(lines(buildSession(3))), { maxBatchEvents: 2 }, { status: 413 }],
  ['an Event over 1 MiB, by default', request('x'.repeat(1_048_577)), {}, { status: 413 }],
])('receiveEvents refuses %s without calling back', async (_, refused, options, expected) => {
  const handle = vi.fn();
  expect(await outcomeOf(receiveEvents(refused, handle, options))).toMatchObject(expected);
  expect(handle).not.toHaveBeenCalled();
});

it.each([
  ['rejects', (error: Error) => Promise.reject(error)],
  [
    'throws',
    (error: Error) => {
      throw error;
    },
  ],
])('if the callback %s, the sender gets a 503 and the console the error', async (_, fail) => {
  using logged = vi.spyOn(console, 'error').mockReturnValue();
  const error = new Error('postgres://secret');
  const response = await receiveEvents(request(one.json), () => fail(error));
  expect([response.status, response.headers.get('retry-after')]).toEqual([503, '1']);
  expect(await response.text()).not.toContain('secret');
  expect(logged.mock.calls).toEqual([[error]]);
});

it("the callback's RouteError becomes the response, and isn't reported", async () => {
  const onError = vi.fn();
  const refuse = () => Promise.reject(new RouteError(403, 'forbidden', 'not your agent'));
  expect(await outcomeOf(receiveEvents(request(one.json), refuse, { onError }))).toEqual({
    status: 403,
    error: 'forbidden',
    detail: 'not your agent',
  });
  expect(onError).not.toHaveBeenCalled();
});

it("a callback's own 400 is sent as invalid-event, with its code and index", async () => {
  const error = new RouteError(400, 'unknown-order', 'no such order', { members: { index: 0 } });
  expect(await outcomeOf(receiveEvents(request(one.json), () => Promise.reject(error)))).toEqual({
    status: 400,
    error: 'invalid-event',
    code: 'unknown-order',
    detail: 'no such order',
    line: 1,
    index: 0,
  });
});

it.each([
  ['a 403', 503, new Response(null, { status: 403 }), /returned a 403.*throw new RouteError/],
  ['a RouteError', 403, new RouteError(403, 'forbidden', 'not your agent'), /^$/],
  ['a 200', 202, new Response(), /^$/],
  ["false, like a stream's write", 202, false, /^$/],
])('if the callback returns %s, the sender gets %i', async (_, status, result, report) => {
  const onError = vi.fn();
  expect(await receiveEvents(request(one.json), () => result, { onError })).toMatchObject({
    status,
  });
  expect(onError.mock.calls.join()).toMatch(report);
});

it.each(['retry-after', 'Retry-After'])("a callback's 503 keeps its own %s", async (name) => {
  const error = new RouteError(503, 'unavailable', 'come back later', {
    headers: { [name]: '30' },
  });
  const response = await receiveEvents(request(one.json), () => Promise.reject(error));
  expect(response.headers.get('retry-after')).toBe('30');
});

it('all calls share maxPendingBytes, and a failed one frees its part', async () => {
  const size = one.json.length;
  const options = { maxBodyBytes: size, maxPendingBytes: 2 * size, onError: () => undefined };
  const stored = Promise.withResolvers<never>();
  const handle = vi.fn(() => stored.promise);
  const post = (callback: () => unknown) =>
    outcomeOf(receiveEvents(request(one.json), callback, options));

  const waiting = [post(handle), post(handle)];
  await expect.poll(() => handle).toHaveBeenCalledTimes(2);
  expect(await post(vi.fn())).toMatchObject({ status: 503, error: 'overloaded' });
  stored.reject(new Error('the queue is down'));
  await Promise.all(waiting);
  expect(await post(vi.fn())).toMatchObject({ status: 202 });
});

it("a sender that's named can't take all of maxPendingBytes", async () => {
  const size = one.json.length;
  const stored = Promise.withResolvers<undefined>();
  const handle = vi.fn(() => stored.promise);
  const post = (sender: string, callback: () => unknown) => {
    const options = { sender, maxBodyBytes: size, maxPendingBytes: 4 * size };
    return outcomeOf(receiveEvents(request(one.json), callback, options));
  };

  const waiting = [1, 2, 3].map(() => post('owner', handle));
  await expect.poll(() => handle).toHaveBeenCalledTimes(3);
  expect(await post('owner', vi.fn())).toMatchObject({ status: 503 });
  expect(await post('ada', vi.fn())).toMatchObject({ status: 202 });
  stored.resolve(undefined);
  await Promise.all(waiting);
});

it.each([
  ['too large', '1388\r\n' + 'x'.repeat(5000) + '\r\n', { maxBodyBytes: 4000 }, 413],
  ['too slow', '1\r\n{\r\n', { bodyTimeoutMs: 1 }, 408],
])('on a Node server, a sender learns that its unfinished body is %s', async (...row) => {
  const [, chunk, options, status] = row;
  const server = serve({
    fetch: (incoming) => receiveEvents(incoming, vi.fn(), options),
    hostname: '127.0.0.1',
    port: 0,
    overrideGlobalObjects: false,
  }) as Server;
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;

  const client = await rawClient(port);
  client.write(head(port, { ...HEADERS, 'transfer-encoding': 'chunked' }) + chunk);
  await client.until(new RegExp(`^HTTP/1.1 ${status} `));
  client.destroy();
});

it.each([
  ['a length', { 'content-length': '300' }, 1],
  ['chunks', { 'transfer-encoding': 'chunked' }, 1],
  ['no content', { 'content-length': '0' }, 0],
])(
  'an empty body whose headers announce %s is reported only if it was consumed',
  async (...row) => {
    const [, headers, reports] = row;
    const onError = vi.fn();
    const empty = request('', { ...headers, 'content-type': 'application/json' });
    expect(await outcomeOf(receiveEvents(empty, vi.fn(), { onError }))).toMatchObject(
      reports === 0 ? { status: 400 } : { status: 500, error: 'body-consumed' },
    );
    expect(onError).toHaveBeenCalledTimes(reports);
  },
);

it('an unexpected error goes to onError, since its 500 points to the log', async () => {
  const onError = vi.fn();
  const error = new Error('a faulty adapter');
  const faulty = request(one.json);
  vi.spyOn(faulty, 'body', 'get').mockThrow(error);
  expect((await receiveEvents(faulty, vi.fn(), { onError })).status).toBe(500);
  expect(onError.mock.calls).toEqual([[error]]);
});
