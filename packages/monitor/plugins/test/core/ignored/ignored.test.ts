import { startPlugins } from '@aepkit/endpoint/testing';
import { expect, it } from 'vitest';

import { apiPlugin, ignoredPlugin } from '../../../src/core/index.js';

it('aep doctor says what was ignored and from whom, and warns only if something was lost', async () => {
  await using endpoint = await startPlugins([apiPlugin, ignoredPlugin]);
  const { authorization = '' } = await endpoint.authorize('owner-file');
  const collector = { url: endpoint.url, token: authorization.slice('Bearer '.length) };
  const doctor = () => Array.fromAsync(ignoredPlugin.doctor!({} as never, { collector }));
  expect(await doctor()).toMatchObject([{ level: 'ok' }]);

  const { ignored } = endpoint.host;
  const spans = { origin: 'shop-bot', unit: 'span', count: 2, example: 'weather.tool' };
  ignored.add({ ...spans, sender: 'laptop', reason: 'ignored: unknown', remedy: 'Name them.' });
  ignored.add({ sender: 'laptop', unit: 'request', reason: 'discarded: metrics' });
  const findings = await doctor();
  expect(findings).toHaveLength(2);
  expect(findings).toContainEqual({
    level: 'warning',
    text: expect.stringMatching(/^2 spans from shop-bot \(laptop\) ignored: unknown.*weather.tool/),
    remedy: 'Name them.',
  });
  expect(findings).toContainEqual({
    level: 'ok',
    text: expect.stringMatching(/^1 request from laptop/),
  });
});

it.each([
  ['may only emit', { scopes: ['emit' as const] }],
  ['is limited to one agent', { scopes: ['observe' as const], only: { agent: ['codex'] } }],
])('a token that %s cannot see what others have sent', async (_what, as) => {
  await using endpoint = await startPlugins([apiPlugin, ignoredPlugin]);
  expect((await endpoint.call('GET /api/ignored', { as })).status).toBe(403);
});
