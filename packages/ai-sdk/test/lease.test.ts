import { memoryTransport } from '@aepkit/emitter';
import { httpTransport } from '@aepkit/emitter/http';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { convertToModelMessages } from 'ai';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { observe, type ObserveOptions } from '../src/index.js';
import {
  ENTRIES,
  errorOf,
  FUNCTIONS,
  mockModel,
  openSession,
  refunding,
  requestsOf,
  startApp,
  text,
  until,
} from './support.js';

const sayHi = (options: ObserveOptions) =>
  ENTRIES.generateText!({ model: mockModel([text('Hi')]), ...observe(options) });

describe.each(FUNCTIONS)('%s', (_, generate) => {
  it("aep.close() right after an answer stores the turn's end", async () => {
    const { aep, options, stored } = startApp();
    await generate({ model: mockModel([text('Hi')]), ...observe(options) });
    await aep.close();
    expect(stored.slice(-2)).toMatchObject([{ type: 'run.finished' }, { type: 'session.ended' }]);
  });

  it('aep.close() cancels a turn that waits for its Allow', async () => {
    const { aep, options, stored, find } = startApp();
    const { spy, settings } = refunding();
    const error = errorOf(generate({ ...settings, ...observe({ ...options, ask: true }) }));
    await find('attention.requested');
    await aep.close();
    expect(stored.slice(-2)).toMatchObject([
      { type: 'run.cancelled', data: { by: 'shutdown' } },
      { type: 'session.ended' },
    ]);
    expect([await error, spy.mock.calls]).toMatchObject([{ name: 'AbortError' }, []]);
  });

  it('a call that starts after aep.close() fails before it reaches the model', async () => {
    const { aep, options } = startApp();
    await aep.close();
    const model = mockModel([text('Hi')]);
    await expect(generate({ model, ...observe(options) })).rejects.toThrow('has been closed');
    expect(requestsOf(model)).toEqual([]);
  });

  it('a call that starts as the server closes gets its end, or never starts', async () => {
    const outcomes = new Set<string>();
    for (let microtasks = 0; microtasks < 60; microtasks += 1) {
      const { aep, options, stored } = startApp();
      const { spy, settings } = refunding();
      const error = errorOf(generate({ ...settings, ...observe(options) }));
      for (let count = 0; count < microtasks; count += 1) await Promise.resolve();
      await Promise.all([aep.close(), error]);
      expect(spy).not.toHaveBeenCalled();
      outcomes.add(
        stored
          .slice(-2)
          .map(({ type }) => type)
          .join(),
      );
    }
    expect([...outcomes]).toEqual(['', 'run.cancelled,session.ended']);
  });
});

it('each call has its own emitter options, and leaves no connection behind', async () => {
  const { aep, options, stored } = startApp();
  for (let count = 0; count < 120; count += 1) await sayHi({ ...options, agent: `a${count}` });
  await until(() => stored.filter(({ type }) => type === 'session.ended').length === 120);
  await until(() => aep.hub.stats().connections === 0);
  expect(new Set(stored.map(({ agent }) => agent)).size).toBe(120);
});

it("a call whose session can't be opened closes its emitter", async () => {
  const fork = memoryTransport();
  const transport = { ...memoryTransport(), fork: () => fork };
  await expect(sayHi({ agent: 'support', transport, name: '' })).rejects.toThrow('prefix');
  await until(() => fork.closed);
});

it.each([
  [60_000, 'session.ended'],
  [400_000, undefined],
])(
  "after an outage of %i ms, a turn's last Event is %s, and its emitter is closed",
  async (ms, last) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const fork = memoryTransport();
    fork.fail(true);
    const transport = { ...memoryTransport(), fork: () => fork };
    await sayHi({ agent: 'support', transport, onIssue: vi.fn() });
    await vi.advanceTimersByTimeAsync(ms);
    fork.fail(undefined);
    await vi.advanceTimersByTimeAsync(60_000);
    expect([fork.events.at(-1)?.event.type, fork.closed]).toEqual([last, true]);
  },
);

it('a transport is refused at once, unless several emitters can use it', () => {
  const url = 'http://127.0.0.1:1';
  observe({ agent: 'support', transport: httpTransport({ url }) });
  for (const transport of [webSocketTransport({ url }), memoryTransport()]) {
    expect(() => observe({ agent: 'support', transport })).toThrow('give that emitter to observe');
  }
  expect(() => observe({ agent: 'support', transport: undefined as never })).toThrow(
    'send function',
  );
});

it("a message that can't be read leaves no session open in a shared emitter", async () => {
  const { emitter } = await openSession();
  const { sessions } = emitter.stats();
  const parts = [{ type: 'text', text: { toString: 1 } }] as never;
  const messages = await convertToModelMessages([{ role: 'user', parts }]);
  const result = ENTRIES.streamText!({ model: mockModel(), messages, ...observe({ emitter }) });
  await expect(result).rejects.toThrow(TypeError);
  expect(emitter.stats().sessions).toBe(sessions);
});
