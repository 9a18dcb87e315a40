import { ROUTES } from '@aepkit/api';
import { HistoryError, type HistoryReader } from '@aepkit/history';
import { expect, it } from 'vitest';

import { afterCatchingUp } from '../../src/history/catch-up.js';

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
