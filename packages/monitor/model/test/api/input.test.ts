import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';

import { serve } from '@hono/node-server';
import * as Type from 'typebox';
import { expect, it, onTestFinished } from 'vitest';

import { ROUTES } from '../../src/api/index.js';
import { type Contract, defineRoute, withDefault } from '../../src/api/server.js';
import { createValidator } from '../../src/api/server/validation.js';
import { appWith } from './support.js';

const SEARCH = defineRoute('GET /things/{id}', {
  summary: '',
  scope: 'observe',
  parameters: {
    id: Type.Integer({ minimum: 1, maximum: 9 }),
    limit: withDefault(Type.Integer(), 20),
    exact: Type.Boolean(),
    folder: Type.Array(Type.String(), { maxItems: 2 }),
    only: Type.Array(Type.Enum(['new', 'old']), { 'x-commas': true }),
    word: Type.String({ minLength: 2 }),
  },
  response: Type.Unknown(),
});
const search = appWith(SEARCH, (input) => input);

const CHANGE = defineRoute('PUT /thing', {
  summary: '',
  scope: 'control',
  body: Type.Object(
    { name: Type.String(), size: Type.Optional(Type.Union([Type.Number(), Type.Null()])) },
    { additionalProperties: false },
  ),
  maxBodyBytes: 50,
  response: Type.Unknown(),
});
const change = appWith(CHANGE, ({ body }) => body);

it('a handler gets the declared parameters with their types and defaults', async () => {
  const query = 'exact=true&folder=a,b&only=new,old&only=new&other=1';
  const response = await search.request(`/things/3?${query}`);
  expect(await response.json()).toEqual({
    id: 3,
    limit: 20,
    exact: true,
    folder: ['a,b'],
    only: ['new', 'old', 'new'],
  });
});

it.each([
  ['10', 'id must be a whole number from 1 to 9'],
  ['0x1', 'id must be a whole number from 1 to 9'],
  ['1?limit=', 'limit must be a whole number'],
  ['1?exact=1', 'exact must be true or false'],
  ['1?only=new,used', 'each item of only must be one of new, old'],
  ['1?folder=a&folder=b&folder=c', 'folder must be a list of up to 2 items'],
  ['1?word=a', 'word must NOT have fewer than 2 characters'],
])('the parameters %s are rejected with what they must be', async (path, detail) => {
  const response = await search.request(`/things/${path}`);
  expect(response.status).toBe(400);
  expect(await response.json()).toEqual({ error: 'invalid-parameter', detail });
});

it.each([
  ['hello', 'the body must be a JSON object'],
  ['[]', 'the body must be a JSON object'],
  ['{}', 'name must be a string'],
  ['{"name":"a","size":1e999}', 'size must be a number or null'],
  ['{"name":"a","size":1497549923779084301}', 'size must be a number or null'],
  [Buffer.from('{"name":"é"}', 'latin1'), 'the body must be UTF-8'],
  ['{"name":"a","__proto__":{}}', 'the body can have only these properties: name, size'],
  [`{"name":"${'a'.repeat(50)}"}`, 'the body must have at most 50 bytes'],
])('the body %s is rejected with what it must be', async (body, detail) => {
  const response = await change.request('/thing', { method: 'PUT', body });
  expect(response.status).toBe(400);
  expect(await response.json()).toEqual({ error: 'invalid-body', detail });
});

async function putInChunks(...chunks: readonly string[]): Promise<unknown> {
  const options = { port: 0, hostname: '127.0.0.1', overrideGlobalObjects: false };
  const server = serve({ ...options, fetch: change.fetch });
  onTestFinished(() => void server.close());
  await once(server, 'listening');

  const { port } = server.address() as AddressInfo;
  const sent = request(`http://127.0.0.1:${port}/thing`, { method: 'PUT', agent: false });
  for (const chunk of chunks) sent.write(chunk);
  const [response] = (await once(sent.end(), 'response')) as [IncomingMessage];
  return await json(response);
}

it('a body keeps its accents, and the largest number that is exact', async () => {
  const body = { name: 'é', size: Number.MAX_SAFE_INTEGER };
  const response = await change.request('/thing', { method: 'PUT', body: JSON.stringify(body) });
  expect(await response.json()).toEqual(body);
});

it('a chunked body is accepted up to the limit', async () => {
  expect(await putInChunks('{"name":', '"a"}')).toEqual({ name: 'a' });
  expect(await putInChunks('{"name":"', 'a'.repeat(50), '"}')).toMatchObject({
    error: 'invalid-body',
  });
});

it('ajv compiles the input of each route of the monitor', async () => {
  for (const { parameters = {}, body = {} } of Object.values<Contract>(ROUTES)) {
    expect(await createValidator({ type: 'object', properties: parameters })({})).toBeUndefined();
    await createValidator(body)({});
  }
});
