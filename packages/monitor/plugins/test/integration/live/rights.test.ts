// The right that each route needs. A new route fails here until it has a row.
import type { Scope } from '@aepkit/access';
import { type Caller, fakeService, startPlugins } from '@aepkit/endpoint/testing';
import { HISTORY } from '@aepkit/history/storage';
import { afterAll, expect, it } from 'vitest';

import { apiPlugin, browserKeysPlugin, historyApiPlugin } from '../../../src/core/index.js';
import { startLive } from '../../live/support.js';

/** `own`: also open to a token that is limited to its own sessions. */
const RIGHTS: Readonly<Record<string, readonly [Scope, 'own'?]>> = {
  'GET /api/agents': ['observe', 'own'],
  'GET /api/limits': ['observe', 'own'],
  'GET /api/preview': ['control', 'own'],
  'GET /api/sessions/{sessionId}/terminal': ['observe', 'own'],
  'POST /api/sessions/{sessionId}/terminal/focus': ['control', 'own'],
  'GET /api/sessions/{sessionId}/commands': ['observe', 'own'],
  'POST /api/sessions/{sessionId}/commands': ['control', 'own'],
  'GET /api/sessions/{sessionId}/replies': ['control'],
  'POST /api/sessions/{sessionId}/replies': ['control'],
  'DELETE /api/sessions/{sessionId}/replies/{id}': ['control'],
  'GET /api/interrupted': ['control'],
  'GET /api/sessions/{sessionId}/actions': ['control'],
  // These refuse every token themselves, before they look at anything else.
  'GET /api/sessions/{sessionId}/handoff': ['owner'],
  'DELETE /api/interrupted': ['owner'],
  'POST /api/sessions/{sessionId}/end': ['owner'],
  'GET /api/transcripts': ['owner'],
  'GET /api/import': ['owner'],
  'POST /api/import': ['owner'],
  'DELETE /api/import': ['owner'],
  'GET /api/setup': ['owner'],
  'GET /api/setup/command': ['owner'],
  'POST /api/setup/command': ['owner'],
  'GET /api/setup/service': ['owner'],
  'PUT /api/setup/service': ['owner'],
  'DELETE /api/setup/service': ['owner'],
  'GET /api/setup/agents/{agent}/connect': ['owner'],
  'POST /api/setup/agents/{agent}/connect': ['owner'],
  'GET /api/setup/agents/{agent}/disconnect': ['owner'],
  'POST /api/setup/agents/{agent}/disconnect': ['owner'],
  'DELETE /api/setup/agents/{agent}/hide': ['owner'],
  'GET /api/setup/agents/{agent}/hide': ['owner'],
  'POST /api/setup/agents/{agent}/hide': ['owner'],
  'GET /api/setup/agents/{agent}/add-ons/{addOn}': ['owner'],
  'PUT /api/setup/agents/{agent}/add-ons/{addOn}': ['owner'],
  'DELETE /api/setup/agents/{agent}/add-ons/{addOn}': ['owner'],
};
const TOKEN_SCOPES = ['emit', 'observe', 'control', 'metrics'] as const;

const live = await startLive();
afterAll(() => live.close());

async function listRoutes({ call }: Pick<typeof live, 'call'>): Promise<string[]> {
  const { body } = await call<{ paths: Record<string, object> }>('GET /api/openapi.json');
  return Object.entries(body.paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
}

async function isRefused(route: string, as: Caller): Promise<boolean> {
  return (await live.call(route.replaceAll(/\{\w+\}/g, '1'), { as })).status === 403;
}

it('every route of the live plugins has a row', async () => {
  const history = fakeService(HISTORY, live.service(HISTORY)!);
  await using core = await startPlugins([history, apiPlugin, browserKeysPlugin, historyApiPlugin]);
  const ofCore = new Set(await listRoutes(core));
  const ofLive = (await listRoutes(live)).filter((route) => !ofCore.has(route));
  expect(ofLive.toSorted()).toEqual(Object.keys(RIGHTS).toSorted());
});

it.for(Object.entries(RIGHTS))('%s needs %j', async ([route, [scope, own]]) => {
  const others = TOKEN_SCOPES.filter((each) => each !== scope);
  expect({
    withOtherScopes: await isRefused(route, { scopes: others }),
    withAllScopes: await isRefused(route, { scopes: TOKEN_SCOPES }),
    forOwnSessions: await isRefused(route, { scopes: ['observe', 'control'], ownSessions: true }),
    forOneAgent: await isRefused(route, {
      scopes: ['observe', 'control'],
      only: { agent: ['pi'] },
    }),
    forOnePrefix: await isRefused(route, {
      scopes: ['observe', 'control'],
      only: { sessionPrefixes: ['cust-7'] },
    }),
    asAgent: await isRefused(route, 'owner-file'),
  }).toEqual({
    withOtherScopes: true,
    withAllScopes: scope === 'owner',
    forOwnSessions: own === undefined,
    forOneAgent: true,
    forOnePrefix: true,
    asAgent: scope !== 'observe',
  });
});

it('a hook call needs the scope emit', async () => {
  expect(await isRefused('POST /hooks/codex', { scopes: ['observe', 'control'] })).toBe(true);
  expect(await isRefused('POST /hooks/codex', { scopes: ['emit'] })).toBe(false);
});

it("a token for its own sessions does not learn when others' agents have worked", async () => {
  const as: Caller = { scopes: ['observe'], ownSessions: true };
  expect((await live.call('GET /api/agents')).body).toHaveProperty('agents.0.hooks');
  expect((await live.call('GET /api/agents', { as })).body).not.toHaveProperty('agents.0.hooks');
});
