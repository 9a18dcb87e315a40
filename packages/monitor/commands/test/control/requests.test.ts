// How `aep inbox` copes with a monitor that refuses, fails, or has lost a request.
import { createTestHost } from '@aepkit/commands/testing';
import { SHOWN_IN } from '@aepkit/taxonomy/internal';
import { buildEvent } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { connect } from '../../src/client/api.js';
import { loadPreview } from '../../src/control/preview-text.js';
import { loadContext } from '../../src/control/request-context.js';
import { openRequests } from '../../src/control/requests.js';
import { Failure, fakeApi } from '../fake-api.js';
import { createContext } from '../support.js';

const context = createContext(createTestHost());
const data = { kind: 'permission', prompt: 'ls', [SHOWN_IN]: 'prompt' };
const request = buildEvent({ type: 'attention.requested', id: 'q', data });
const SESSION = { sessionId: 7, session: request.session, source: request.source, name: 'Cart' };

async function serve(routes: Parameters<typeof fakeApi>[0] = {}) {
  const api = await fakeApi({
    'GET /api/requests': () => ({ requests: [{ sessionId: 7, event: 'q' }] }),
    'GET /api/sessions': () => ({ now: 0, sessions: [SESSION] }),
    ...routes,
  });
  onTestFinished(() => api[Symbol.asyncDispose]());
  const url = `${api.url}/`;
  return { url, getAddress: () => Promise.resolve({ url, token: undefined }) };
}

async function decide(response: Failure) {
  const endpoint = await serve({ 'POST /api/sessions/7/requests/q/decision': () => response });
  const deliver = (await openRequests(context, endpoint)).route(request, { option: 'deny' });
  return await deliver?.({ id: 'c1' } as Parameters<typeof deliver>[0]);
}

it("a failing monitor isn't mistaken for a relay", async () => {
  const endpoint = await serve({ 'GET /api/requests': () => new Failure(500) });
  await expect(openRequests(context, endpoint)).rejects.toMatchObject({ cause: { status: 500 } });
});

it('a request is left out if its session was deleted after it was listed', async () => {
  const requests = await openRequests(context, await serve());
  await requests.load();
  expect(requests.list()).toEqual([]);
});

it.each([
  [undefined, 1],
  [7, 1],
  [8, 0],
])('of the sessions with one id, the number %s has %i requests', async (sessionId, count) => {
  const endpoint = await serve({
    'GET /api/requests': () => ({ requests: [{ sessionId: 7, session: 's1', event: 'q' }] }),
    'GET /api/sessions/7/events/q': () => request,
  });
  const requests = await openRequests(context, endpoint, [
    { session: 's1', ...(sessionId && { sessionId }) },
  ]);
  await requests.load();
  expect(requests.list()).toHaveLength(count);
});

it.each([
  [403, { error: 'forbidden' }, 'unauthorized'],
  [409, { error: 'ambiguous' }, 'disputed'],
  [409, { error: 'not-accepted', outcome: { type: 'refused', code: 'no-route' } }, 'no-route'],
  [409, { error: 'not-accepted', outcome: { type: 'rejected' } }, undefined],
])('a decision that gets %i %j counts as unsent with the code %s', async (status, body, code) => {
  expect((await decide(new Failure(status, body)))?.code).toBe(code);
});

it("a server error isn't reported as unsent, since the decision may have arrived", async () => {
  await expect(decide(new Failure(500))).rejects.toMatchObject({ cause: { status: 500 } });
});

it.each([
  ['refuses it', new Failure(403)],
  ['has none', { preview: null }],
])(
  'a card goes without a preview, and without retrying, if the endpoint %s',
  async (_why, first) => {
    const responses = [first];
    const endpoint = await serve({
      'GET /api/preview': () => responses.shift() ?? { preview: {} },
    });
    expect(await loadPreview(context, endpoint, request)).toBeUndefined();
  },
);

it.each([
  ['owner', []],
  ['laptop', ['sent by laptop']],
])('a request from the sender %s has the origin %j', async (sender, origin) => {
  const sessions = [{ ...SESSION, sender }];
  const endpoint = await serve({ 'GET /api/sessions': () => ({ now: 0, sessions }) });
  expect(await loadContext(connect(context, endpoint), request)).toMatchObject({
    title: 'Cart',
    origin,
  });
});
