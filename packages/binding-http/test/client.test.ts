import { EnvelopeError } from '@aepkit/envelope';
import { buildEvent, buildSession, buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { discover, postEvents, ResponseError } from '../src/client/index.js';
import { endpoint, TOKEN, WITH_TOKEN } from './support.js';

it('postEvents sends objects, texts and WireEvents in one request', async () => {
  await using at = await endpoint(WITH_TOKEN);
  const [first, second, third] = buildSession(3);
  const spaced = second!.json.replace('{', '{ ');
  await postEvents(`${at.url}/events`, [first!.event, spaced, third!], { token: TOKEN });
  expect(at.kept).toEqual([first!.json, spaced, third!.json]);
});

it('a text with line breaks still counts as one Event of its batch', async () => {
  await using at = await endpoint();
  const texts = buildSession(2).map(({ event }) => JSON.stringify(event, undefined, 2));
  await postEvents(`${at.url}/events`, texts);
  expect(at.kept).toHaveLength(2);
});

it("postEvents throws the endpoint's refusal", async () => {
  await using at = await endpoint(WITH_TOKEN);
  const error = await postEvents(`${at.url}/events`, [buildWire()]).catch((e: unknown) => e);
  expect(error).toBeInstanceOf(ResponseError);
  expect(error).toMatchObject({ status: 401, code: 'unauthorized' });
});

it.each([
  ['a plain 200', Response.json({}), 'rejected'],
  ['a redirect', Response.redirect('http://test/login'), 'rejected'],
  [
    'a web page',
    new Response('<html>', { status: 202, headers: { 'content-type': 'text/html' } }),
    'unexpected-response',
  ],
])('postEvents does not mistake %s for a receipt', async (_, response, code) => {
  const fetch = () => Promise.resolve(response);
  await expect(postEvents('http://test', [buildWire()], { fetch })).rejects.toMatchObject({ code });
});

it('postEvents sends nothing if an Event is invalid, or there is none', async () => {
  const fetch = vi.fn();
  const events = [buildEvent(), buildEvent({ time: 'yesterday' })];
  await expect(postEvents('http://test', events, { fetch })).rejects.toThrow(EnvelopeError);
  await postEvents('http://test', [], { fetch });
  expect(fetch).not.toHaveBeenCalled();
});

it('postEvents gives up on an endpoint that never answers', async () => {
  await using at = await endpoint();
  at.hub.ingest = () => new Promise(() => undefined);
  const posting = postEvents(`${at.url}/events`, [buildWire()], { requestTimeoutMs: 1 });
  await expect(posting).rejects.toMatchObject({ name: 'AbortError' });
});

it('discover resolves the routes of a document, and throws if there is none', async () => {
  await using at = await endpoint({ binding: { endpoints: { socket: '/socket' } } });
  expect(await discover(`${at.url}/events`)).toMatchObject({
    versions: ['0.1'],
    endpoints: { events: `${at.url}/events`, socket: `${at.url.replace('http', 'ws')}/socket` },
  });
  await expect(discover(`${at.url}/nowhere`)).rejects.toMatchObject({ status: 404 });
});

it.each([
  ['its explanation', 'add the host', 'add the host'],
  ['no control characters', 'a\u001b[2J\r\nb\u202e', 'a [2J b '],
  ['at most 1,000 characters', 'x'.repeat(2000), 'x'.repeat(1000)],
  ['nothing from a body above 64 KiB', 'x'.repeat(65_536), 'the endpoint responded with 429'],
])("discover throws the endpoint's refusal with %s", async (_, detail, message) => {
  const init = { status: 429, headers: { 'retry-after': '2' } };
  const fetch = () => Promise.resolve(Response.json({ detail }, init));
  await expect(discover('http://test/events', { fetch })).rejects.toMatchObject({
    status: 429,
    message,
    retryAfterMs: 2000,
  });
});

it.each(['http://test/aep', 'http://test/', 'http://test//other'])(
  'discover keeps the host and the prefix of %s/events',
  async (root) => {
    const endpoints = { events: '/events', stream: '/stream' };
    const fetch = () => Promise.resolve(Response.json({ aep: ['0.1'], endpoints }));
    expect((await discover(`${root}/events?a=b`, { fetch })).endpoints).toEqual({
      events: `${root}/events`,
      stream: `${root}/stream`,
    });
  },
);

it.each([
  [401, 'Unauthorized', 'unauthorized'],
  [401, '{"error":"Unauthorized"}', 'unauthorized'],
  [400, '{"error":"expired"}', 'expired'],
  [400, 'Bad Request', 'rejected'],
])("an app's own %i with the body %s has the code %s", async (status, body, code) => {
  const fetch = () => Promise.resolve(new Response(body, { status }));
  await expect(discover('https://app.test', { fetch })).rejects.toMatchObject({ code, status });
});
