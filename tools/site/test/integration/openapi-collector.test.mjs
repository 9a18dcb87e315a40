// Provokes every response that the description lists for a collector's own routes.
import '@aepkit/testkit/home-guard';

import { COLLECTOR } from '@aepkit/collector/internal';
import { startPlugins } from '@aepkit/endpoint/testing';
import { buildWire } from '@aepkit/testkit';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { afterAll, expect, it, vi } from 'vitest';

import { OPENAPI } from '../../src/openapi.mjs';
import { COLLECTOR_PATHS } from '../../src/openapi-collector.mjs';

const closed = Object.entries(OPENAPI.components.schemas).map(([name, schema]) => [
  name,
  { ...schema, additionalProperties: false },
]);
const components = { schemas: Object.fromEntries(closed) };
const ajv = new Ajv2020({ strict: false, validateFormats: false });

const plugins = COLLECTOR.plugins.filter(({ name }) => ['consumers', 'erase'].includes(name));
const collector = await startPlugins(plugins, { store: COLLECTOR.store });
afterAll(() => collector.close());
const { events: log } = collector.host.store;
await log.append([buildWire({ session: 'cust-7/a' })]);
await collector.call('POST /consumers?name=held', { body: { holder: 'a', holdMs: 3_600_000 } });

const COMMON = {
  200: {},
  202: { name: 'held', body: { holder: 'b', wait: true } },
  400: { name: '-', body: [] },
  401: { as: 'anonymous', headers: { authorization: 'Bearer a-token-that-nobody-has-made' } },
  403: { as: { scopes: ['emit'] } },
  404: { name: 'unknown', prefix: 'unknown' },
  409: { name: 'held', body: { id: 'i', holder: 'b', since: 'now' } },
  413: { body: 'x'.repeat(70_000) },
  503: { isBroken: true },
};

const cases = Object.entries(COLLECTOR_PATHS).flatMap(([path, methods]) =>
  Object.entries(methods).flatMap(([method, { responses }]) =>
    Object.entries(responses)
      // Only a log without names refuses a list.
      .filter(([status]) => method !== 'get' || status !== '400')
      .map(([status, response]) => [method.toUpperCase(), path, status, response]),
  ),
);

it.each(cases)('%s %s answers %s as described', async (method, path, status, { content }) => {
  const selection = { prefixes: ['cust-7'] };
  const { body: place } = await collector.call('POST /consumers?name=w', { body: selection });
  const { prefix = 'cust-7', ...common } = COMMON[status];
  const bodies = {
    POST: path === '/erase' ? { prefix } : { ...selection, create: false },
    PUT: place,
    PATCH: { since: 0 },
  };
  const { name = 'w', isBroken, body = bodies[method], ...options } = common;
  const members = isBroken
    ? [
        [log, 'erase'],
        [log.names, 'get'],
        [log.names, 'list'],
      ]
    : [];
  const spies = members.map((member) => vi.spyOn(...member).mockRejectedValue(new Error('down')));

  const hasBody = Object.hasOwn(bodies, method);
  const response = await collector.call(`${method} ${path}?name=${name}`, {
    ...options,
    ...(hasBody && { body }),
  });
  for (const spy of spies) spy.mockRestore();

  expect(String(response.status)).toBe(status);
  const schema = { ...content['application/json'].schema, components };
  expect(ajv.validate(schema, response.body), ajv.errorsText()).toBe(true);
});
