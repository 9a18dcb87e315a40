import { OWNER, type Principal } from '@aepkit/access';
import { expect, it } from 'vitest';

import { FairQueue } from '../../../src/core/api/fair-queue.js';

const caller = (name: string): Principal => ({ name, scopes: new Set(), authenticated: true });

/** Starts tasks that run until `finish` is called. */
function flood(queue: FairQueue, name: string, count: number) {
  const { promise, resolve: finish } = Promise.withResolvers<undefined>();
  const started: number[] = [];
  const tasks = Array.from({ length: count }, (_, index) =>
    queue.run(caller(name), () => {
      started.push(index);
      return promise;
    }),
  );
  return { started, finish: () => finish(undefined), results: Promise.allSettled(tasks) };
}

it('the task of another caller runs while a flood waits for its turn', async () => {
  const queue = new FairQueue();
  const { started, finish, results } = flood(queue, 'greedy', 50);
  expect(await queue.run(caller('modest'), async () => 'done')).toBe('done');
  expect(started).toEqual([0, 1]);

  finish();
  await results;
  expect(started).toHaveLength(50);
});

it('tasks beyond the limit of a caller are rejected, and the others still run', async () => {
  const { started, finish, results } = flood(new FairQueue(), 'greedy', 300);
  finish();
  expect((await results).at(-1)).toMatchObject({ reason: { status: 429, code: 'rate-limited' } });
  expect(started).toHaveLength(258);
});

it('tasks of the owner never wait', () => {
  expect(flood(new FairQueue(), OWNER, 300).started).toHaveLength(300);
});

it('a task that fails gives its turn back', async () => {
  const queue = new FairQueue();
  const fail = () => queue.run(caller('a'), () => Promise.reject(new Error('broken')));
  await Promise.allSettled([fail(), fail(), fail()]);
  expect(await queue.run(caller('a'), async () => 'done')).toBe('done');
});
