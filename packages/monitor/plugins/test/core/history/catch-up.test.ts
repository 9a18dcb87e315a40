import '@aepkit/testkit/home-guard';

import { HistoryError, type HistoryReader } from '@aepkit/history';
import { ROUTES } from '@aepkit/model/api';
import { expect, it } from 'vitest';

import { afterCatchingUp } from '../../../src/core/history/catch-up.js';

function respondAfter(caughtUp: HistoryReader['caughtUp']): Promise<unknown> {
  return new Promise((resolve) => {
    const api = afterCatchingUp(
      (_contract, handler) => resolve(handler({} as never, {} as never, {} as never)),
      { caughtUp } as HistoryReader,
      1,
    );
    api(ROUTES['GET /api/uplink'], () => ({ uplink: null }));
  });
}

it('a route responds with catching-up if the history takes too long', async () => {
  await expect(respondAfter(() => new Promise(() => undefined))).rejects.toMatchObject({
    status: 503,
    code: 'catching-up',
  });
});

it('a route responds with the rows that are there if the history cannot be written', async () => {
  expect(
    await respondAfter(() => Promise.reject(new HistoryError('unavailable', 'the disk is full'))),
  ).toEqual({ uplink: null });
});

it.each([
  ['GET /api/sessions', {}, 'recent'],
  ['GET /api/sessions/{sessionId}', { sessionId: 1 }, 'recent'],
  ['GET /api/sessions/{sessionId}', { sessionId: 2 }, 'rows'],
  ['GET /api/usage', { since: Number.MAX_SAFE_INTEGER }, 'recent'],
  ['GET /api/usage', { since: 0 }, 'rows'],
  ['GET /api/search', { text: 'a' }, 'search'],
] as const)('during an upgrade, %s with %j waits for the part %s', async (name, input, part) => {
  const waited = new Promise((resolve) => {
    const sessions = ({ sessionId }: { sessionId: number }) => [
      { activity: sessionId === 1 ? {} : undefined },
    ];
    const api = afterCatchingUp(
      (_contract, handler) => void handler(input as never, {} as never, {} as never),
      { caughtUp: resolve, sessions } as unknown as HistoryReader,
      1000,
    );
    api(ROUTES[name], () => ({}) as never);
  });
  expect(await waited).toBe(part);
});
