import { expect, expectTypeOf, it, vi } from 'vitest';

import { createClient, type Fetch, findSessions, listSessions } from '../../src/api/client.js';
import type { SessionList } from '../../src/api/index.js';

function clientWith(...responses: readonly Response[]) {
  const fetch = vi.fn<Fetch<Response>>();
  for (const response of responses) fetch.mockResolvedValueOnce(response);
  return { fetch, api: createClient({ url: 'http://monitor/base/', token: 't', fetch }) };
}

it('the client puts its input into path, query and body', async () => {
  const { api, fetch } = clientWith(Response.json({}), Response.json({}));
  await api.call('GET /api/sessions', { folder: ['/a b', '/c'], title: undefined, limit: 5 });
  await api.call('POST /api/sessions/{sessionId}/requests/{event}/decision', {
    sessionId: 3,
    event: 'a/$&',
    body: { decision: { option: 'deny' } },
  });

  expect(fetch.mock.calls).toEqual([
    [
      'http://monitor/base/api/sessions?folder=%2Fa+b&folder=%2Fc&limit=5',
      { method: 'GET', headers: { authorization: 'Bearer t' } },
    ],
    [
      'http://monitor/base/api/sessions/3/requests/a%2F%24%26/decision',
      {
        method: 'POST',
        headers: { authorization: 'Bearer t', 'content-type': 'application/json' },
        body: '{"decision":{"option":"deny"}}',
      },
    ],
  ]);
});

it('the compiler checks the route, its input and its result', () => {
  const { api } = clientWith();
  expectTypeOf(() => api.call('GET /api/sessions')).returns.resolves.toEqualTypeOf<SessionList>();
  // @ts-expect-error There is no such route.
  expectTypeOf(() => api.call('GET /api/series'));
  // @ts-expect-error The path needs a session id.
  expectTypeOf(() => api.call('GET /api/sessions/{sessionId}'));
  // @ts-expect-error The limit is a number.
  expectTypeOf(() => api.call('GET /api/sessions', { limit: '5' }));
  // @ts-expect-error The body is missing.
  expectTypeOf(() => api.call('PUT /api/seen', {}));
});

it.each([
  [Response.json({ error: 'catching-up', detail: 'wait' }, { status: 503 }), 'catching-up', 503],
  [new Response('Bad Gateway', { status: 502 }), 'invalid-response', 502],
  [new Response('<html>'), 'invalid-response', undefined],
])('the client rejects with the code of a failure (%#)', async (response, code, status) => {
  const { api } = clientWith(response);
  await expect(api.call('GET /api/seen')).rejects.toMatchObject({ name: 'ApiError', code, status });
});

it('the client rejects with unreachable if no response comes', async () => {
  const cause = new Error('connection refused');
  const api = createClient({ fetch: () => Promise.reject(cause) });
  await expect(api.call('GET /api/seen')).rejects.toMatchObject({ code: 'unreachable', cause });
});

it('listSessions follows the pages up to its limit, and has each session once', async () => {
  const page = (sessionId: number) =>
    Response.json({ now: 7, sessions: [{ sessionId }], next: '1_1' });
  const { api, fetch } = clientWith(page(1), page(1), page(2));
  expect(await listSessions(api, { limit: 2 })).toMatchObject({
    now: 7,
    sessions: [{ sessionId: 1 }, { sessionId: 2 }],
  });
  expect(fetch.mock.lastCall?.[0]).toContain('?before=1_1&limit=1');
});

const NAMED = [
  ['s1', 'Fix the login page'],
  ['s10', 'Fix the login'],
  ['add3-f0', "Yesterday's bug"],
  ['2', 'Add 99 coupons'],
  ['9900-aa', 'Résumé 导出功能'],
].map(([session, name], index) => ({ sessionId: index + 1, session, name, lastAt: -index }));

it.each([
  ['3', [3]],
  ['#3', [3]],
  ['s1', [1]],
  ['s', [1, 2]],
  ['login', [1, 2]],
  ['fix the LOGIN', [2]],
  ['page fix', [1]],
  ['resume', [5]],
  ['导出', [5]],
  // These could mean two sessions.
  ['2', [2, 4]],
  ['add', [3, 4]],
  // Neither a part of a word nor a stale number is a name.
  ['yes', []],
  ['99', []],
  ['', []],
  ['???', []],
])('the name "%s" can mean the sessions %j', async (name, expected) => {
  const call = (_route: string, { title = '' }) => {
    const isCandidate = (each: (typeof NAMED)[number]) =>
      title !== '导出' || each.name?.includes(title);
    return Promise.resolve({ sessions: NAMED.filter(isCandidate) });
  };
  const { sessions } = await findSessions({ call } as never, name);
  expect(sessions.map(({ sessionId }) => sessionId)).toEqual(expected);
});
