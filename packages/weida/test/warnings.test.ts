import { skipUnless } from '@aepkit/testkit/system';
import { beforeEach, describe, expect, it, vi } from 'vitest';

import { WeidaError } from '../src/index.js';
import {
  chunk,
  codeOf,
  data,
  pair,
  place,
  rawClient,
  reset,
  settle,
  stopTimers,
  TRANSPORTS,
  until,
} from './support.js';

let warnings: string[];
beforeEach(() => {
  warnings = [];
  const spy = vi.spyOn(console, 'warn').mockImplementation((line: string) => warnings.push(line));
  return () => spy.mockRestore();
});

const UNHANDLED = { onError: undefined };
const ignore = () => undefined;
const expectWarnings = (...parts: string[]) =>
  expect(warnings).toEqual(parts.map((part): unknown => expect.stringContaining(part)));

function fail(text = 'no database'): never {
  throw new Error(text);
}

describe.each(TRANSPORTS)('without onError, over %s', (transport) => {
  it('each failed handler warns once, whatever its requests say', async () => {
    const { server, peer } = await pair(transport, UNHANDLED);
    server.reply('/a', async (request) => fail(await request.text()));
    server.reply('/b', async function* (request) {
      yield await request.text();
      fail();
    });
    for (const text of ['no\norder', 'other']) await codeOf(peer.request('/a', text));
    await codeOf(peer.request('/b', 'x').then((reply) => reply.text()));
    expectWarnings('/a failed (Error): no order', '/b failed (Error): no database');
  });

  it('a requester that gives up is no failure of the handler', async () => {
    const { server, peer } = await pair(transport, UNHANDLED);
    const controller = new AbortController();
    let hasLeft = false;
    server.reply('/a', async ({ signal }) => {
      controller.abort();
      await until(() => signal.aborted);
      hasLeft = true;
      fail();
    });
    await codeOf(peer.request('/a', '', { signal: controller.signal }));
    await until(() => hasLeft);
    await settle();
    expectWarnings();
  });

  it('a push to a misspelled path is a warning', async () => {
    const { peer } = await pair(transport, UNHANDLED);
    if ((await codeOf(peer.push('/job', 'a'))) === 'ok') await until(() => warnings.length > 0);
    expect(warnings.join()).toContain('/job');
  });
});

it('a hostile client prints nothing', async () => {
  const { path } = await pair('unix', UNHANDLED);
  const client = await rawClient(path);
  const request = client.open(chunk(data('/echo'), 'half'));
  await settle();
  request.socket.write(reset(0));
  await settle();
  await client.send('not a frame');
  expectWarnings();
});

it('a handler that returns its rejection refuses the request', async () => {
  const { server, peer } = await pair('inproc', UNHANDLED);
  server.reply('/a', () => new WeidaError('rejected', 'not yours'));
  expect(await codeOf(peer.request('/a'))).toBe('rejected');
  expectWarnings();
});

it('a promise is refused as a payload', async () => {
  const { peer } = await pair('inproc');
  await expect(peer.request('/echo', Promise.resolve(7))).rejects.toThrow('Await it');
});

it('a list of topics may not contain undefined', async () => {
  const { peer } = await pair('inproc');
  expect(() => peer.subscribe('/p', [undefined as never])).toThrow(WeidaError);
});

it('a clients function that throws is a warning', async () => {
  skipUnless(TRANSPORTS.includes('quic'), 'needs npm run build:quic');
  const { peer } = await pair('quic', { ...UNHANDLED, clients: () => fail() });
  expect(await codeOf(peer.request('/echo'))).toBe('untrusted');
  expectWarnings('clients failed: no database');
});

it('authorize warns when it fails, and not when it refuses', async () => {
  const { server, client } = await pair('inproc', {
    ...UNHANDLED,
    authorize: (_, path) => (path === '/jobs' ? 'hidden' : fail()),
  });
  server.pull('/jobs');
  const peer = client({ onError: ignore });
  await codeOf(peer.push('/jobs', 'a'));
  await codeOf(peer.request('/echo'));
  await settle();
  expectWarnings('authorize failed: no database');
});

it.each([
  ['no callback', 1, {}, {}],
  ['onError', 0, { onError: ignore }, {}],
  ['a report', 0, {}, { report: { levels: [5], onRecord: ignore, onEnd: ignore } }],
])('with %s, lost pushes print %i warnings', async (_, count, options, callOptions) => {
  const peer = (await pair('inproc')).client(options);
  for (const text of 'abc') await peer.push('/job', text, callOptions);
  await settle();
  expect(warnings).toHaveLength(count);
});

it('pushes that a closing server drops are one warning', async () => {
  const { server, client } = await pair('inproc', { ...UNHANDLED, endpointQueue: 1 });
  server.pull('/jobs');
  const peer = client({ onError: ignore });
  for (const text of 'abc') await peer.push('/jobs', text);
  await settle();
  await server.drain(0);
  expectWarnings('dropped a message');
});

it.each([
  ['the console', UNHANDLED, ['await ready()'], []],
  ['onError', {}, [], ['limit-exceeded']],
  ['dropped', UNHANDLED, [], []],
])('the drops of a burst are reported once, through %s', async (way, options, printed, codes) => {
  const { server, peer, errors } = await pair('unix', options);
  const publisher = server.publisher('/p');
  await peer.subscribe('/p').ready;
  if (way === 'dropped') expect(publisher.dropped).toBe(0);
  for (let count = 0; count < 100; count += 1) publisher.publish('a', count);
  expect(publisher.dropped).toBeGreaterThan(1);
  expectWarnings(...printed);
  expect(errors).toEqual(codes);
});

it.each([
  ['no callback', ['still trying to connect'], {}],
  ['onStatus', [], { onStatus: ignore }],
])('with %s, a server that stays away prints %j', async (_, printed, options) => {
  const peer = (await place('inproc')).client(options);
  const advance = stopTimers();
  peer.subscribe('/a');
  peer.subscribe('/b');
  await advance(100);
  expectWarnings();
  for (let count = 0; count < 10; count += 1) await advance(5000);
  expectWarnings(...printed);
});
