import { expect, it } from 'vitest';

import { deriveIdempotencyKey, usageEvent } from '../../src/kit/index.js';
import { testAdapter } from './support.js';

it('adapter makes Events for steps of a transcript: with their time, their run and ids that are always the same', () => {
  const replay = () => {
    const adapter = testAdapter({ namedRuns: true });
    const step = (
      name: string,
      hook: string,
      turn: string,
      events?: Parameters<typeof adapter.read>[1],
    ) =>
      adapter
        .handle(
          { session_id: 's', hook_event_name: hook, turn },
          { idempotencyKey: deriveIdempotencyKey(name), time: Date.UTC(2025, 6, 1), ...events },
        )
        .map(({ event }) => event);
    return [
      ...step('prompt 1', 'Prompt', 'r1'),
      ...step('end 1', 'Done', 'r1'),
      ...step('prompt 2', 'Prompt', 'r2'),
      // The answer of a subagent comes after the end of its turn.
      ...step('answer 7', 'Answer', 'r1', {
        events: [usageEvent('testy', { model: 'm', input: 12, output: 3, cacheRead: 10 })],
      }),
    ];
  };
  const events = replay();
  expect(events.map(({ type, run, time }) => [type, run, time.slice(0, 10)])).toEqual([
    ['run.started', 'r1', '2025-07-01'],
    ['run.finished', 'r1', '2025-07-01'],
    ['run.started', 'r2', '2025-07-01'],
    ['x.testy.run.usage', 'r1', '2025-07-01'],
  ]);
  expect(events.at(-1)?.data).toEqual({
    models: [{ model: 'm', requests: 1, input: 12, output: 3, cache_read: 10, cache_write: 0 }],
  });
  expect(replay()).toEqual(events);
  expect(new Set(events.map(({ id }) => id)).size).toBe(events.length);
});
