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

it('the client passes on a refusal that its fetch got while signing in', async () => {
  const signIn = clientWith(Response.json({ error: 'wrong-host' }, { status: 421 })).api;
  const api = createClient({ fetch: () => signIn.send('POST /api/browser-keys/nonces') });
  const refusal = { code: 'wrong-host', status: 421 };
  await expect(api.call('GET /api/seen')).rejects.toMatchObject(refusal);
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
  ['face3f00-7b4d-4e8a-9c55-0d1e2f3a4b5c', "Yesterday's bug"],
  ['2', 'Face 99 coupons'],
  ['9900-aa', 'Résumé 导出功能'],
].map(([session, name], index) => ({ sessionId: index + 1, session, name, lastAt: -index }));

it.each([
  ['3', [3]],
  ['#3', [3]],
  ['s1', [1]],
  ['login', [1, 2]],
  ['fix the LOGIN', [2]],
  ['page fix', [1]],
  ['resume', [5]],
  ['导出', [5]],
  // These could mean two sessions.
  ['2', [2, 4]],
  ['face', [3, 4]],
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

const UUID = '3f2a9c1e-7b4d-4e8a-9c55-0d1e2f3a4b5c';
const ULID = '01MBV411FVTKHK1QBBP6ART2MM';

it.each([
  ['3f2a', UUID, true],
  ['3f2a9c1e-7b', UUID, true],
  ['cust-7/01MB', `cust-7/${ULID}`, true],
  ['ses_4b1f', 'ses_4b1f0c2d9ffeAbCdEfGhIjKlMn', true],
  ['3f2', UUID, false],
  ['cust-7/chat-1', 'cust-7/chat-12', false],
  ['cust-7/chat-1', 'cust-7/chat-1-continued-on-another-day', false],
  ['cust-5', `cust-55/${UUID}`, false],
  ['cust-5', `cust-55-${UUID}`, false],
  ['cust-3', `cust-${UUID}`, false],
  ['order-1234', 'order-123456789012345678901234', false],
  [UUID, `${UUID}-2`, false],
  [ULID, `${ULID}2`, false],
])('whether %s is short for %s is %s', async (name, session, isShort) => {
  const call = () => Promise.resolve({ sessions: [{ sessionId: 1, session, name: '' }] });
  expect((await findSessions({ call } as never, name)).sessions).toHaveLength(isShort ? 1 : 0);
  expect((await findSessions({ call } as never, name, 'exact')).sessions).toEqual([]);
});

it('a whole id is found behind any number of newer ones that start with it', async () => {
  const newer = Array.from({ length: 100 }, (_, n) => ({ sessionId: n + 2, session: `s1${n}` }));
  const { api } = clientWith(
    Response.json({ sessions: newer, next: '1_1' }),
    Response.json({ sessions: [{ sessionId: 1, session: 's1' }] }),
  );
  expect((await findSessions(api, 's1', 'exact')).sessions).toMatchObject([{ sessionId: 1 }]);
});

it('a title is only searched if the caller allows it', async () => {
  const call = () => Promise.resolve({ sessions: NAMED });
  expect((await findSessions({ call } as never, 'login', 'id')).sessions).toEqual([]);
});
