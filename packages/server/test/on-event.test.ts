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

it('onEvent retries an Event for as long as it fails, and keeps saying so', async () => {
  let isDown = true;
  const { calls, messages, send } = start((id) => {
    if (id === 'a0' && isDown) throw new Error('down');
  });
  await send('a0', 'a1');
  await vi.advanceTimersByTimeAsync(3_600_000);
  await send('b0');
  expect(new Set(calls)).toEqual(new Set(['a0', 'b0']));
  const info = { id: 'a0', session: 'a', err: { message: 'down' } };
  expect(messages.slice(0, 3)).toMatchObject([
    ['onEvent failed, and will be retried', { ...info, attempts: 1 }],
    [expect.stringContaining('keeps failing'), { ...info, attempts: 5 }],
    [expect.stringContaining('keeps failing'), { ...info, attempts: 15 }],
  ]);
  isDown = false;
  calls.length = 0;
  await vi.advanceTimersByTimeAsync(60_000);
  expect(calls).toEqual(['a0', 'a1']);
});

it('a call of onEvent that hangs is reported and retried', async () => {
  const hung = withResolvers();
  const { calls, messages, send } = start(vi.fn().mockReturnValueOnce(hung.promise), {
    onEventTimeoutMs: 100,
  });
  await send('a0', 'a1');
  await vi.advanceTimersByTimeAsync(100);
  expect(calls).toEqual(['a0']);
  hung.reject(new Error('too late'));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(calls).toEqual(['a0', 'a0', 'a1']);
  expect(messages).toMatchObject([[expect.stringContaining('longer than 100 ms'), { id: 'a0' }]]);
});

it('by default, a slow call of onEvent is reported, and only repeated if it fails', async () => {
  const after = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  const slow = vi.fn(() => after(600_000));
  slow.mockImplementationOnce(() => after(35_000).then(() => Promise.reject(new Error('down'))));
  const { calls, messages, send } = start(slow);
  await send('a0', 'a1');
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(calls).toEqual(['a0', 'a0', 'a1']);
  expect(messages.slice(0, 2)).toMatchObject([
    [expect.stringContaining('has been running'), { id: 'a0' }],
    [expect.stringContaining('failed'), { err: { message: 'down' } }],
  ]);
});

it('close waits for a call in progress, which the next server then skips', async () => {
  const first = start(() => new Promise((resolve) => setTimeout(resolve, 25_000)));
  await first.send('a0', 'a1');
  await Promise.all([first.close(), vi.advanceTimersByTimeAsync(25_000)]);
  const second = start(() => undefined, { events: first.events });
  await second.send('a2');
  expect([first.calls, second.calls]).toEqual([['a0'], ['a1', 'a2']]);
});

it('onEvent moves on if every call outlasts the timeout, but succeeds', async () => {
  const slow = () => new Promise((resolve) => setTimeout(resolve, 45_000));
  const { calls, send } = start(slow, { onEventTimeoutMs: 30_000 });
  await send('a0', 'a1');
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(calls).toEqual(['a0', 'a0', 'a1', 'a1']);
});

it('onEvent says so when the log drops an Event that keeps failing', async () => {
  const { messages, send } = start(() => Promise.reject(new Error('down')), {
    events: memoryLog({ buffer: 1 }),
  });
  await send('a0', 'a1');
  await vi.advanceTimersByTimeAsync(1000);
  expect(messages.at(-1)).toMatchObject([
    'onEvent is retrying Events that the log has dropped',
    { err: { code: 'replay-evicted' } },
  ]);
});

it('onEvent says so when Events were dropped while it was away', async () => {
  const events = memoryLog({ buffer: 1 });
  await events.setBookmark('follow:onEvent', '0');
  await events.append([buildWire({ seq: 0 }), buildWire({ seq: 1 })]);
  const { messages } = start(() => undefined, { events });
  await vi.advanceTimersByTimeAsync(0);
  expect(messages).toMatchObject([['Events were dropped before onEvent had handled them', {}]]);
});

it('without a log, a failure of onEvent goes to the console', async () => {
  const print = vi.spyOn(console, 'warn').mockReturnValue();
  const { send } = start(vi.fn().mockRejectedValueOnce(new Error('down')), { logger: undefined });
  await send('a0');
  expect(print.mock.calls).toMatchObject([[{ err: { message: 'down' } }, expect.any(String)]]);
});

it('the next server on a log repeats the calls that a stop has cut short', async () => {
  const first = start((id) => id === 'a1' && withResolvers().promise);
  await first.send('a0');
  await first.send('a1', 'a2');
  await Promise.all([first.close(), vi.advanceTimersByTimeAsync(30_001)]);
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
