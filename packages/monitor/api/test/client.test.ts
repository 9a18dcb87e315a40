import { expect, expectTypeOf, it, vi } from 'vitest';

import { createClient, type Fetch, listSessions, matchSessions } from '../src/client.js';
import type { Session, SessionList } from '../src/index.js';

function clientWith(...responses: readonly Response[]) {
  const fetch = vi.fn<Fetch<Response>>();
  for (const response of responses) fetch.mockResolvedValueOnce(response);
  return { fetch, api: createClient({ url: 'http://collector/base/', token: 't', fetch }) };
}

it('the client puts its input into path, query and body', async () => {
  const { api, fetch } = clientWith(Response.json({}), Response.json({}));
  await api.call('GET /api/sessions', { folder: ['/a b', '/c'], text: undefined, limit: 5 });
  await api.call('POST /api/sessions/{sessionId}/requests/{event}/decision', {
    sessionId: 3,
    event: 'a/$&',
    body: { decision: { option: 'deny' } },
  });

  expect(fetch.mock.calls).toEqual([
    [
      'http://collector/base/api/sessions?folder=%2Fa+b&folder=%2Fc&limit=5',
      { method: 'GET', headers: { authorization: 'Bearer t' } },
    ],
    [
      'http://collector/base/api/sessions/3/requests/a%2F%24%26/decision',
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

it('listSessions follows the pages up to its limit', async () => {
  const page = (session: string) => Response.json({ now: 7, sessions: [{ session }], next: '1_1' });
  const { api, fetch } = clientWith(page('a'), page('b'));
  expect(await listSessions(api, { limit: 2 })).toEqual({
    now: 7,
    sessions: [{ session: 'a' }, { session: 'b' }],
  });
  expect(fetch.mock.lastCall?.[0]).toContain('?before=1_1&limit=1');
});

it('matchSessions prefers the exact session, and rejects a prefix of several', () => {
  const sessions = ['s1', 's10', 't1'].map((session) => ({ session }) as Session);
  expect(matchSessions(sessions, 's1')).toEqual([{ session: 's1' }]);
  expect(matchSessions(sessions, 't')).toEqual([{ session: 't1' }]);
  expect(() => matchSessions(sessions, 's')).toThrow(
    expect.objectContaining({ code: 'ambiguous-session' }),
  );
});
