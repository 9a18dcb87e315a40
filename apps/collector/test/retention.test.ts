import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import { DeletionLogger } from '../src/retention.js';

const MINUTE_MS = 60_000;

function setup() {
  const info = vi.fn();
  const deletions = new DeletionLogger({ debug: vi.fn(), info, warn: vi.fn(), error: vi.fn() });
  return { deletions, takeLines: () => info.mock.calls.splice(0) };
}

it('the first deletion is logged at once, and later ones once a minute for each limit', async () => {
  const clock = fakeClock();
  const { deletions, takeLines } = setup();
  for (let count = 0; count < 100; count++) {
    deletions.add({ reason: 'bytes', events: 1, bytes: 10 });
  }
  deletions.add({ reason: 'age' });
  expect(takeLines()).toEqual([
    [{ bytes: 10 }, "deleted 1 old Event under the store's size limit"],
  ]);
  await clock.advance(MINUTE_MS);
  deletions.add({ reason: 'age', events: 5 });
  expect(takeLines()).toEqual([
    [{ bytes: 990 }, "deleted 99 old Events under the store's size limit"],
    [{}, "deleted old Events under the store's age limit"],
  ]);
});

it('a deletion after a quiet minute is logged at once', async () => {
  const clock = fakeClock();
  const { deletions, takeLines } = setup();
  deletions.add({ reason: 'age', events: 1 });
  await clock.advance(MINUTE_MS);
  deletions.add({ reason: 'age', events: 2 });
  expect(takeLines()).toHaveLength(2);
});
