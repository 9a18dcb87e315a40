import type { AepEvent } from '@aepkit/envelope';
import { memoryLog } from '@aepkit/hub';
import { buildWire, watchLogger } from '@aepkit/testkit';
import { withResolvers } from '@aepkit/utils';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import { createServer, type ServerOptions } from '../src/index.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Ids such as `a0` give an Event's session and `seq`. */
function start(handle: (id: string) => unknown, options: ServerOptions = {}) {
  const { logger, messages } = watchLogger();
  const events = options.events ?? memoryLog();
  const calls: string[] = [];
  function onEvent({ id }: AepEvent): unknown {
    calls.push(id);
    return handle(id);
  }
  const { close } = createServer({ logger, events, onEvent, ...options });
  async function send(...ids: string[]): Promise<void> {
    await events.append(ids.map((id) => buildWire({ id, session: id[0], seq: Number(id[1]) })));
    await vi.advanceTimersByTimeAsync(0);
  }
  return { calls, messages, send, close, events };
}

it('onEvent gets a session in order and without duplicates, while others run concurrently', async () => {
  const gate = withResolvers();
  const { calls, send } = start((id) => id === 'a0' && gate.promise);
  await send('a0', 'a1', 'b0', 'b0', 'b1');
  expect(calls).toEqual(['a0', 'b0', 'b1']);
  gate.resolve();
  await send('a1');
  expect(calls).toEqual(['a0', 'b0', 'b1', 'a1']);
});

it.each([
  [4, []],
  [5, [['onEvent failed 5 times, so the Event is skipped', { id: 'a0' }]]],
])('onEvent gets five attempts at an Event that fails %d times', async (failures, skips) => {
  const { calls, messages, send } = start((id) => {
    if (id === 'a0' && calls.length <= failures) throw new Error('down');
  });
  await send('a0', 'a1');
  await vi.advanceTimersByTimeAsync(4000);
  expect(calls).toEqual(['a0', 'a0', 'a0', 'a0', 'a0', 'a1']);
  expect(messages).toMatchObject([['onEvent failed, and will be retried', { id: 'a0' }], ...skips]);
});

it('a call of onEvent that hangs is reported and never repeated, and later Events follow', async () => {
  const hung = withResolvers();
  const { calls, messages, send } = start((id) => id === 'a0' && hung.promise, {
    onEventTimeoutMs: 100,
  });
  await send('a0', 'a1');
  await vi.advanceTimersByTimeAsync(99);
  expect(calls).toEqual(['a0']);
  await vi.advanceTimersByTimeAsync(1);
  hung.reject(new Error('too late'));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(calls).toEqual(['a0', 'a1']);
  expect(messages).toMatchObject([[expect.stringContaining('longer than 100 ms'), { id: 'a0' }]]);
});

it('without a log, a failure of onEvent goes to the console', async () => {
  const print = vi.spyOn(console, 'warn').mockReturnValue();
  const { send } = start(vi.fn().mockRejectedValueOnce(new Error('down')), { logger: undefined });
  await send('a0');
  expect(print.mock.calls).toMatchObject([[{ err: { message: 'down' } }, expect.any(String)]]);
});

it('the next server on a log repeats the calls that a stop has cut short', async () => {
  const gate = withResolvers();
  const first = start((id) => id === 'a1' && gate.promise);
  await first.send('a0');
  await first.send('a1', 'a2');
  await Promise.all([first.close(), vi.advanceTimersByTimeAsync(6000)]);
  gate.resolve();
  const second = start(() => undefined, { events: first.events });
  await second.send('a3');
  expect([first.calls, second.calls]).toEqual([
    ['a0', 'a1'],
    ['a1', 'a2', 'a3'],
  ]);
});

it('the next server waits for a call that outlasts a stop, until its deadline', async () => {
  const first = start(() => withResolvers().promise, { onEventTimeoutMs: 60_000 });
  const second = start(() => undefined, { events: first.events });
  await first.send('a0');
  await Promise.all([first.close(), vi.advanceTimersByTimeAsync(59_999)]);
  expect(second.calls).toEqual([]);
  await vi.advanceTimersByTimeAsync(1);
  expect(second.calls).toEqual(['a0']);
});
