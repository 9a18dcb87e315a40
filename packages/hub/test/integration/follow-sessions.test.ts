import type { WireEvent } from '@aepkit/envelope';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { withResolvers } from '@aepkit/utils';
import fc from 'fast-check';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import { type EventLog, memoryLog, type Sharing } from '../../src/index.js';
import { followSessions } from '../../src/internal.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const MEGABYTE = 'x'.repeat(1_000_000);
const MAX_BACKOFF_MS = 30_000;

/** An id such as `a.0` gives an Event's session and `seq`. With `.0`, it has no session. */
function toWire(id: string, text = ''): WireEvent {
  const [session, seq] = id.split('.');
  const heartbeat = { type: 'agent.heartbeat', session: undefined, seq: undefined };
  const position = session ? { session, seq: Number(seq) } : heartbeat;
  return buildWire({ id, ...position, data: { text } });
}

const range = (count: number, toId: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => toId(index));

function durableLog(perSession = 10_000): EventLog {
  const buffer = new ReplayBuffer({ perSession, maxSessions: Infinity, maxBytes: Infinity });
  return { ...memoryLog(buffer), durable: true };
}

async function send(log: EventLog, ids: string[], text = ''): Promise<void> {
  await log.append(ids.map((id) => toWire(id, text)));
  await vi.advanceTimersByTimeAsync(0);
}

async function sendLarge(log: EventLog, ids: string[]): Promise<void> {
  for (const id of ids) await send(log, [id], MEGABYTE);
}

/** Calls fail for the ids in `failing`. */
function follow(
  log: EventLog,
  failingIds: string[] = [],
  before?: (id: string) => unknown,
  timeoutMs = Infinity,
) {
  const failing = new Set(failingIds);
  const handled: string[] = [];
  const errors: unknown[] = [];
  async function handler({ event: { id } }: WireEvent): Promise<void> {
    await before?.(id);
    if (failing.has(id)) throw new Error('down');
    handled.push(id);
  }
  const handling = { handler, timeoutMs, onFailure() {}, onSlow() {} };
  const follower = followSessions(log, 'test', handling, {
    onError: (error) => errors.push(error),
  });
  async function recover(): Promise<void> {
    failing.clear();
    await vi.advanceTimersByTimeAsync(MAX_BACKOFF_MS);
  }
  return { failing, handled, errors, recover, close: () => follower.close() };
}

const withMessage = (text: string) => ({ message: expect.stringContaining(text) as string });

it('a failing session with 40 MB waiting holds up no other, and catches up from the log', async () => {
  const log = durableLog();
  const replay = vi.spyOn(log, 'replay');
  const { handled, errors, recover } = follow(log, ['a.0']);
  const ids = range(40, (seq) => `a.${seq}`);
  await sendLarge(log, ids);
  await send(log, ['b.0']);
  expect(handled).toEqual(['b.0']);
  await recover();
  await send(log, ['a.40']);
  expect([handled, errors]).toEqual([['b.0', ...ids, 'a.40'], []]);
  expect(replay).toHaveBeenCalledWith(expect.anything(), expect.anything(), {
    sessions: new Set(['a']),
  });
});

it('sessions that are behind share their reads of the log', async () => {
  const log = durableLog();
  const ids = range(1000, (index) => `s${index % 100}.${Math.floor(index / 100)}`);
  const first = follow(log, ids);
  await send(log, ids);
  await first.close();
  const replay = vi.spyOn(log, 'replay');
  const { handled } = follow(log);
  await vi.advanceTimersByTimeAsync(0);
  const bySession = (all: string[]) => Map.groupBy(all, (id) => id.split('.')[0]);
  expect(bySession(handled)).toEqual(bySession(ids));
  expect(replay.mock.calls.length).toBeLessThan(20);
});

it('of the sessions that share a read, only those that have lost Events are reported', async () => {
  const log = durableLog(2);
  const first = follow(log, ['a.0', 'b.0']);
  await send(log, ['a.0', 'b.0', 'b.1', 'a.1']);
  await first.close();
  await send(log, ['b.2']);
  const { handled, errors } = follow(log);
  await vi.advanceTimersByTimeAsync(0);
  expect(handled.toSorted()).toEqual(['a.0', 'a.1', 'b.1', 'b.2']);
  expect(errors).toMatchObject([withMessage('session "b"')]);
});

it('failing Events that together exceed the memory limit hold up no other session', async () => {
  const log = durableLog();
  const ids = range(20, (index) => `s${index}.0`);
  const { handled, recover } = follow(log, ids);
  await sendLarge(log, ids);
  await vi.advanceTimersByTimeAsync(2000);
  await send(log, ['b.0']);
  expect(handled).toEqual(['b.0']);
  await recover();
  expect(handled.toSorted()).toEqual(['b.0', ...ids].toSorted());
});

it('at most 500 calls run at once, and beyond 10,000 sessions, Events wait in the log', async () => {
  const log = durableLog();
  const gate = withResolvers();
  const called = new Set<string>();
  const ids = range(10_000, (index) => `s${index}.0`);
  const { handled, errors, recover } = follow(log, ids, (id) => called.add(id) && gate.promise);
  await vi.advanceTimersByTimeAsync(0);
  await send(log, ids);
  expect(errors).toEqual([]);
  await send(log, ['b.0']);
  expect(called.size).toBe(500);
  gate.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect([called.size, handled]).toEqual([10_000, []]);
  await recover();
  expect(handled).toHaveLength(10_001);
  expect(errors).toMatchObject([withMessage('10000 sessions')]);
});

it.each(['close', 'crash'])(
  'after a %s, the next follower retries a failing session, and repeats no other',
  async (stop) => {
    const log = durableLog();
    // Another object for the same log has its own leader, as after a restart.
    const first = follow({ ...log }, ['a.1']);
    await send(log, ['a.0', 'a.1', 'b.0', 'a.2', 'b.1']);
    await (stop === 'close' ? first.close() : vi.advanceTimersByTimeAsync(3000));
    expect(await log.bookmark('follow:test')).toBe('1');
    const second = follow({ ...log });
    await send(log, ['a.3']);
    expect([second.handled, first.errors]).toEqual([['a.1', 'a.2', 'a.3'], []]);
  },
);

it('a restart skips nothing if more sessions are failing than a bookmark can list', async () => {
  const log = durableLog();
  const ids = range(1000, (index) => `session-${index}.0`);
  const first = follow(log, ids);
  await send(log, ['a.0', ...ids]);
  await first.close();
  expect((await log.bookmark('follow-sessions:test'))?.length).toBeLessThan(10_000);
  const second = follow(log);
  await vi.advanceTimersByTimeAsync(0);
  expect(second.handled.toSorted()).toEqual(ids.toSorted());
});

it.each(['{', '{"offset":1,"sessions":[1]}', '{"offset":9,"sessions":[]}'])(
  'a follower skips nothing because of the saved sessions %s',
  async (text) => {
    const log = durableLog();
    await log.setBookmark('follow:test', '0');
    await log.setBookmark('follow-sessions:test', text);
    await send(log, ['a.0']);
    const { handled } = follow(log);
    await vi.advanceTimersByTimeAsync(0);
    expect([handled, await log.bookmark('follow-sessions:test')]).toEqual([['a.0'], '']);
  },
);

it('Events that the log drops are reported, and still handled if they are in memory', async () => {
  const log = durableLog(2);
  const { handled, errors, recover } = follow(log, ['a.0']);
  await send(log, ['a.0', 'a.1', 'b.0', 'b.1', 'b.2']);
  await vi.advanceTimersByTimeAsync(5000);
  expect(errors).toEqual([]);
  await send(log, ['a.2']);
  await vi.advanceTimersByTimeAsync(1000);
  expect(errors).toMatchObject([withMessage('retrying from memory')]);
  await recover();
  expect([handled.slice(3), errors.length]).toEqual([['a.0', 'a.1', 'a.2'], 1]);
});

it('Events that were left to the log are reported once it drops them, and the rest follow', async () => {
  const log = durableLog(20);
  const ids = range(22, (seq) => `a.${seq}`);
  const { handled, errors, recover } = follow(log, ids);
  await send(log, ['a.0']);
  await vi.advanceTimersByTimeAsync(100);
  await sendLarge(log, ids.slice(1));
  await vi.advanceTimersByTimeAsync(1000);
  expect(errors).toMatchObject([withMessage('"a" were removed from the log')]);
  await recover();
  expect([handled, errors.length]).toEqual([ids.slice(2), 1]);
});

it("a failing Event without a session outlasts another session's overflow, but not its own", async () => {
  const log = durableLog();
  const { handled, errors, recover, failing } = follow(log, ['.0', 'a.0']);
  await send(log, ['.0', '.1']);
  await sendLarge(
    log,
    range(20, (seq) => `a.${seq}`),
  );
  await recover();
  expect([handled.filter((id) => id.startsWith('.')), errors]).toEqual([['.0', '.1'], []]);

  failing.add('.2');
  await sendLarge(
    log,
    range(18, (index) => `.${index + 2}`),
  );
  expect(errors).toMatchObject([withMessage('17 in all')]);
});

it('close keeps retrying what a restart would lose, and reports what is left', async () => {
  const log = memoryLog();
  const { handled, errors, failing, close } = follow(log, ['a.0', 'b.0']);
  await send(log, ['a.0', 'b.0']);
  await vi.advanceTimersByTimeAsync(600_000);
  const closed = close();
  await vi.advanceTimersByTimeAsync(2000);
  failing.delete('a.0');
  await Promise.all([closed, vi.advanceTimersByTimeAsync(3000)]);
  expect([handled, errors]).toMatchObject([['a.0'], [{ code: 'closed' }]]);
  await vi.advanceTimersByTimeAsync(0);
  expect(vi.getTimerCount()).toBe(0);
});

it("close reports an unhandled Event that even a durable log can't replay", async () => {
  const log = durableLog();
  const { errors, close } = follow(log, ['.0']);
  await send(log, ['.0']);
  await Promise.all([close(), vi.advanceTimersByTimeAsync(5000)]);
  expect(errors).toMatchObject([withMessage('without a session')]);
});

it('a session catches up even if the log fails at first, and ignores the hint', async () => {
  const inner = durableLog();
  const first = follow(inner, ['a.0']);
  await send(inner, ['a.0', 'b.0', 'a.1']);
  await first.close();
  const replay = vi.fn<EventLog['replay']>((from, upTo) => inner.replay(from, upTo));
  replay.mockImplementationOnce(() => {
    throw new Error('cut');
  });
  const { handled, errors } = follow({ ...inner, replay });
  await vi.advanceTimersByTimeAsync(1000);
  expect([handled, errors]).toMatchObject([['a.0', 'a.1'], [{ message: 'cut' }]]);
});

it("a session that's waiting for a read goes on if it gets an Event that the log has no room for", async () => {
  const inner = durableLog();
  const first = follow(inner, ['a.0']);
  await send(inner, ['a.0']);
  await first.close();
  let commit: Parameters<EventLog['onCommit']>[0] = () => undefined;
  const onCommit: EventLog['onCommit'] = (listener) => {
    commit = listener;
    return () => undefined;
  };
  const replay = vi.fn<EventLog['replay']>((from, upTo) => inner.replay(from, upTo));
  replay.mockImplementationOnce(() => {
    throw new Error('cut');
  });
  const { handled } = follow({ ...inner, onCommit, replay });
  await vi.advanceTimersByTimeAsync(0);
  commit({ events: [toWire('a.1')], admissions: ['unbuffered'], offset: 1 });
  await vi.advanceTimersByTimeAsync(1000);
  expect(handled.toSorted()).toEqual(['a.0', 'a.1']);
});

it('on Cloudflare Workers, a failing call is retried too', async () => {
  vi.stubGlobal('navigator', { userAgent: 'Cloudflare-Workers' });
  const log = memoryLog();
  const { handled, recover } = follow(log, ['a.0']);
  await send(log, ['a.0', 'a.1', 'b.0']);
  await recover();
  expect(handled).toEqual(['b.0', 'a.0', 'a.1']);
});

it('a slow call with 40 MB behind it holds up no other session, and its own stays in order', async () => {
  const log = durableLog();
  const gate = withResolvers();
  const { handled, errors } = follow(log, [], (id) => id === 'a.0' && gate.promise);
  const ids = range(40, (seq) => `a.${seq}`);
  await sendLarge(log, ids);
  await send(log, ['b.0']);
  await vi.advanceTimersByTimeAsync(1000);
  expect(handled).toEqual(['b.0']);
  gate.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect([handled, errors]).toEqual([['b.0', ...ids], []]);
});

it.each([
  ['a log in memory', 0, () => memoryLog({ buffer: 1 })],
  ['a durable log', 1000, () => durableLog(1)],
])("another session's burst spares the failing Events that %s has dropped", async (_, ms, open) => {
  const log = open();
  const gate = withResolvers();
  const { handled, recover } = follow(log, ['a.0'], (id) => id.startsWith('s') && gate.promise);
  await send(log, ['a.0', 'a.1']);
  await vi.advanceTimersByTimeAsync(ms);
  await sendLarge(
    log,
    range(20, (index) => `s${index}.0`),
  );
  gate.resolve();
  await recover();
  expect(handled.filter((id) => id.startsWith('a'))).toEqual(['a.0', 'a.1']);
});

it('a small queue stays in memory if unloading a large one makes room', async () => {
  const log = durableLog(20);
  const { handled, recover } = follow(log, ['a.0', 'b.0']);
  await send(
    log,
    range(21, (seq) => `a.${seq}`),
  );
  await sendLarge(
    log,
    range(20, (seq) => `b.${seq}`),
  );
  await recover();
  expect(handled).toHaveLength(41);
});

it('a queue that the log has dropped is given up once it fills the memory', async () => {
  const log = durableLog(2);
  const { handled, errors, recover } = follow(log, ['a.0']);
  await send(log, ['a.0', 'a.1', 'a.2']);
  await vi.advanceTimersByTimeAsync(1000);
  await sendLarge(
    log,
    range(20, (index) => `a.${index + 3}`),
  );
  await send(log, ['b.0']);
  await recover();
  expect(handled).toEqual(['b.0', 'a.21', 'a.22']);
  expect(errors).toMatchObject([withMessage('from memory'), withMessage('got them')]);
});

it('close reports a failing Event that a durable log has dropped', async () => {
  const log = durableLog(1);
  const { errors, close } = follow(log, ['a.0']);
  await send(log, ['a.0', 'a.1']);
  await vi.advanceTimersByTimeAsync(1000);
  await Promise.all([close(), vi.advanceTimersByTimeAsync(5000)]);
  expect(errors.at(-1)).toMatchObject({ code: 'closed' });
});

it('the retries of 1,200 hanging sessions leave room for a healthy one, and go on', async () => {
  const log = durableLog();
  const hang = vi.fn(() => withResolvers().promise);
  const { handled } = follow(log, [], (id) => id.startsWith('s') && hang(), 30_000);
  await send(
    log,
    range(1200, (index) => `s${index}.0`),
  );
  await vi.advanceTimersByTimeAsync(150_000);
  const ids = range(100, (seq) => `a.${seq}`);
  await send(log, ids);
  expect(handled).toEqual(ids);
  hang.mockClear();
  await vi.advanceTimersByTimeAsync(30_000);
  expect(hang).toHaveBeenCalledTimes(250);
});

it('1,200 hanging sessions give up their slots, and none is called again', async () => {
  const log = durableLog();
  const hang = vi.fn(() => withResolvers().promise);
  const { handled } = follow(log, [], (id) => id.startsWith('s') && hang());
  await send(log, [...range(1200, (index) => `s${index}.0`), 'a.0']);
  await vi.advanceTimersByTimeAsync(600_000);
  expect([handled, hang.mock.calls.length]).toEqual([['a.0'], 1200]);
});

it('on a log in memory, a slow call leaves its Events to the log, and counts once it succeeds', async () => {
  const log = memoryLog();
  const gate = withResolvers();
  const before = vi.fn((id: string) => id === 'a.0' && gate.promise);
  const { handled, errors } = follow(log, [], before);
  const ids = range(20, (seq) => `a.${seq}`);
  await sendLarge(log, ids);
  await send(log, ['b.0']);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(handled).toEqual(['b.0']);
  gate.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect([handled, errors, before.mock.calls.length]).toEqual([['b.0', ...ids], [], 21]);
});

it('a follower that has lost its turn waits 30 seconds for a hung call, and then repeats it', async () => {
  const turns: AbortController[] = [];
  const lead: Sharing['lead'] = (_, task) => {
    const takeTurn = (): Promise<void> =>
      task(turns[turns.push(new AbortController()) - 1]!.signal);
    void takeTurn().then(takeTurn);
    return { close: () => Promise.resolve() };
  };
  const shared = { lead, sync: vi.fn(), createRouter: vi.fn(), onReset: vi.fn() };
  const log = { ...durableLog(), shared };
  const { handled } = follow(log, [], vi.fn().mockReturnValueOnce(withResolvers().promise));
  await send(log, ['a.0']);
  await vi.advanceTimersByTimeAsync(100_000);
  turns[0]!.abort();
  await vi.advanceTimersByTimeAsync(29_999);
  expect(handled).toEqual([]);
  await vi.advanceTimersByTimeAsync(1);
  expect(handled).toEqual(['a.0']);
});

it('a session that is merely busy keeps its Events, even if the log drops them', async () => {
  const log = durableLog(5);
  const slowly = () => new Promise((resolve) => setTimeout(resolve, 50));
  const { handled, errors } = follow(log, [], slowly);
  const ids = range(22, (seq) => `a.${seq}`);
  await sendLarge(log, ids);
  await vi.advanceTimersByTimeAsync(5000);
  expect([handled, errors]).toEqual([ids, []]);
});

it('on a log in memory, sessions that hang at different times make room for another', async () => {
  const log = memoryLog();
  const { handled } = follow(log, [], (id) => id.startsWith('s') && withResolvers().promise);
  for (const id of range(40, (index) => `s${index}.0`)) {
    await send(log, [id], MEGABYTE.slice(0, 450_000));
    await vi.advanceTimersByTimeAsync(750);
  }
  await send(log, ['a.0']);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(handled).toEqual(['a.0']);
});

it("a session that has recovered from an eviction doesn't delay close", async () => {
  const log = durableLog(2);
  const gate = withResolvers();
  const before = (id: string) => id === 'a.2' && gate.promise;
  const { failing, errors, recover, close } = follow(log, ['a.0'], before);
  await send(log, ['a.0', 'a.1', 'a.2']);
  await vi.advanceTimersByTimeAsync(1000);
  await recover();
  failing.add('a.3');
  await send(log, ['a.3']);
  gate.resolve();
  await vi.advanceTimersByTimeAsync(0);
  await Promise.all([close(), vi.advanceTimersByTimeAsync(5000)]);
  expect(errors).toMatchObject([withMessage('from memory')]);
});

it('on Cloudflare Workers, close ends the retries, but not the calls that succeed', async () => {
  vi.stubGlobal('navigator', { userAgent: 'Cloudflare-Workers' });
  const log = memoryLog();
  const gate = withResolvers();
  const before = (id: string) => id === 'b.0' && gate.promise;
  const { handled, errors, recover, close } = follow(log, ['a.0'], before);
  await send(log, ['a.0', 'b.0', 'b.1']);
  await close();
  gate.resolve();
  await recover();
  expect([handled, errors]).toMatchObject([['b.0', 'b.1'], [{ code: 'closed' }]]);
  expect(vi.getTimerCount()).toBe(0);
});

it('any mix of failures, overflows and restarts handles each Event once, in order', async () => {
  const session = fc.constantFrom('a', 'b', 'c');
  const step = fc.oneof(
    { weight: 4, arbitrary: fc.record({ send: session, isLarge: fc.boolean() }) },
    fc.record({ toggle: session }),
    fc.record({ waitMs: fc.constantFrom(300, 2000) }),
    fc.record({ restart: fc.constant(true) }),
  );
  // The limits only look at the length, and real Events of this size would take minutes.
  const inflate = (wire: WireEvent): WireEvent =>
    wire.event.data?.text === 'large' ? { ...wire, json: MEGABYTE.repeat(6) } : wire;

  const steps = fc.array(step, { minLength: 20, maxLength: 60 });
  const property = fc.asyncProperty(steps, async (steps) => {
    const inner = durableLog();
    const log: EventLog = {
      ...inner,
      onCommit: (listener) =>
        inner.onCommit((batch) => listener({ ...batch, events: batch.events.map(inflate) })),
    };
    const down = new Set(['a']);
    const sent: string[] = [];
    const handled: string[] = [];
    const of = (ids: string[], name: string) => ids.filter((id) => id.startsWith(name));
    const start = () =>
      follow(log, [], (id) => {
        if (down.has(id.charAt(0))) throw new Error('down');
        handled.push(id);
      });
    let follower = start();
    for (const step of steps) {
      if ('send' in step) {
        sent.push(`${step.send}.${of(sent, step.send).length}`);
        await send(log, sent.slice(-1), step.isLarge ? 'large' : '');
      } else if ('toggle' in step) {
        if (!down.delete(step.toggle)) down.add(step.toggle);
      } else if ('waitMs' in step) {
        await vi.advanceTimersByTimeAsync(step.waitMs);
      } else {
        await follower.close();
        follower = start();
      }
    }
    await vi.advanceTimersByTimeAsync(MAX_BACKOFF_MS);
    for (const name of ['a', 'b', 'c']) {
      if (!down.has(name)) expect(of(handled, name)).toEqual(of(sent, name));
    }
    down.clear();
    await follower.recover();
    await follower.close();
    for (const name of ['a', 'b', 'c']) expect(of(handled, name)).toEqual(of(sent, name));
  });
  await fc.assert(property, { numRuns: 50 });
});
