// Holds the OpenAPI description against a running server, in both directions: every response that
// it lists can be provoked, and every member of a response is described.
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';

import { createServer } from '@aepkit/server';
import { buildEvent } from '@aepkit/testkit';
import { Validator } from '@seriousme/openapi-schema-validator';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, it, onTestFinished } from 'vitest';

import { OPENAPI } from '../src/openapi.mjs';
import { COLLECTOR_PATHS } from '../src/openapi-collector.mjs';

const { schemas } = OPENAPI.components;
const ajv = new Ajv2020({ strict: false, validateFormats: false });
const toToken = (name) => name.padEnd(32, '-0123456789abcdef');
const as = (name) => ({ authorization: `Bearer ${toToken(name)}` });
const toBody = (members) => JSON.stringify(buildEvent({ session: 's1', seq: 0, ...members }));

const DEFAULTS = {
  post: {
    headers: { ...as('agent'), 'aep-version': '0.1', 'content-type': 'application/json' },
    body: toBody({ seq: 1 }),
  },
  get: { headers: as('reader') },
};
const WRONG_HOST = { headers: { host: 'example.com' } };
const DISCOVERY = {
  200: { headers: as('stranger') },
  403: { headers: { origin: 'https://example.com' } },
  421: WRONG_HOST,
};

/** How to provoke each response, from a server that has one Event of `s1`. */
const CASES = {
  'post /events': {
    202: {},
    400: { headers: { 'content-type': 'application/x-ndjson' }, body: '{"aep":"0.1"}' },
    401: { headers: as('stranger') },
    403: { headers: as('reader') },
    408: { options: { bodyTimeoutMs: 1 }, headers: { 'content-length': '9999' } },
    409: { headers: as('other') },
    413: { options: { maxEventBytes: 1000 }, body: toBody({ subject: 'x'.repeat(1000) }) },
    415: { headers: { 'content-type': 'text/plain' } },
    421: WRONG_HOST,
    426: { headers: { 'aep-version': '9' } },
    503: { isClosing: true },
  },
  'get /stream': {
    200: { query: '?live=0' },
    400: { query: '?filter=tool' },
    401: { headers: as('stranger') },
    403: { headers: as('agent') },
    406: { headers: { accept: 'text/html' } },
    421: WRONG_HOST,
    503: { isClosing: true },
  },
  'get /events': DISCOVERY,
  'get /.well-known/aep': DISCOVERY,
};

async function send(route, { options, isClosing, query = '', ...changes }) {
  const scopes = { agent: ['emit'], other: ['emit'], reader: ['observe'] };
  const tokens = Object.keys(scopes).map((name) => ({
    name,
    token: toToken(name),
    scopes: scopes[name],
  }));
  const aep = createServer({ tokens, ...options });
  onTestFinished(aep.close);
  const url = await aep.listen(0);
  await fetch(`${url}/events`, { method: 'POST', ...DEFAULTS.post, body: toBody() });
  if (isClosing) await aep.hub.close();

  const [method, path] = route.split(' ');
  const headers = { ...DEFAULTS[method].headers, ...changes.headers };
  const outgoing = request(url + path + query, { method, headers, agent: false });
  const [response] = await once(outgoing.end(changes.body ?? DEFAULTS[method].body), 'response');
  // The server would wait for the rest of an unfinished body.
  const body = response.statusCode === 408 ? once(response, 'data') : text(response);
  const result = { response, body: String(await body) };
  outgoing.destroy();
  return result;
}

const operations = Object.entries(OPENAPI.paths)
  .filter(([path]) => !Object.hasOwn(COLLECTOR_PATHS, path))
  .flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => [`${method} ${path}`, operation]),
  );

it('the description is valid OpenAPI', async () => {
  expect(await new Validator().validate(structuredClone(OPENAPI))).toEqual({ valid: true });
});

it('the description lists exactly the responses that are tested', () => {
  const listed = operations.map(([route, { responses }]) => [route, Object.keys(responses)]);
  const tested = Object.entries(CASES).map(([route, cases]) => [route, Object.keys(cases)]);
  expect(Object.fromEntries(listed)).toEqual(Object.fromEntries(tested));
});

it.each(
  operations.flatMap(([route, { responses }]) =>
    Object.entries(responses).map(([status, described]) => [route, status, described]),
  ),
)('%s answers %s as described', async (route, status, { content, headers = {} }) => {
  const { response, body } = await send(route, CASES[route][status]);

  expect(String(response.statusCode), body).toBe(status);
  for (const name of Object.keys(headers)) {
    expect(response.headers).toHaveProperty(name.toLowerCase());
  }
  const { schema } = content[response.headers['content-type'].split(';')[0]];
  if (schema.$ref === undefined) return;
  const closed = { ...schemas[schema.$ref.split('/').at(-1)], additionalProperties: false };
  expect(ajv.validate(closed, JSON.parse(body)), `${ajv.errorsText()}: ${body}`).toBe(true);
});

it('a stream understands every parameter, and carries the Events that are described', async () => {
  const query = {
    filter: '{"session":"s1"}',
    from: 'all',
    live: '0',
    capture: 'none',
    'aepkit.cursor': '',
    'aepkit.prefixes': '["s1"]',
  };
  const { parameters } = OPENAPI.paths['/stream'].get;
  expect(parameters.map(({ name }) => name)).toEqual([...Object.keys(query), 'Last-Event-ID']);
  const read = async (changes, headers) => {
    const search = new URLSearchParams(changes);
    return (await send('get /stream', { query: `?${search}`, headers })).body;
  };

  const body = await read(query);
  const event = JSON.parse(/^data: (.*)/m.exec(body)[1]);
  expect(ajv.validate(schemas.Event, event), ajv.errorsText()).toBe(true);
  expect(event.capture).toBe('none');
  expect(body).toContain(`event: ${event.type}\n`);
  expect(body).toContain('id: s1:0:0\n');
  expect(body).toMatch(/^: aepkit\.cursor=./m);
  expect(await read({ ...query, filter: '{"session":"s2"}' })).not.toContain('data:');
  const resumed = await read({ filter: query.filter, live: '0' }, { 'last-event-id': 's1:0:0' });
  expect(resumed).not.toContain('data:');
});
