import type { WireEvent } from '@aepkit/envelope';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire, loneSharing } from '@aepkit/testkit';
import { withResolvers } from '@aepkit/utils';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import {
  type EventLog,
  type FollowHandler,
  followLog,
  memoryLog,
  type Sharing,
} from '../src/index.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

const at = (seq: number, text = ''): WireEvent => buildWire({ seq, data: { text } });
const heartbeat = (text = ''): WireEvent =>
  buildWire({ type: 'agent.heartbeat', session: undefined, seq: undefined, data: { text } });

/** Appends, and lets the followers do all that they can. */
async function append(log: EventLog, ...events: WireEvent[]): Promise<void> {
  await log.append(events);
  await vi.advanceTimersByTimeAsync(0);
}

function follow(log: EventLog, before?: FollowHandler) {
  const seqs: (number | undefined)[] = [];
  const onError = vi.fn();
  const handler: FollowHandler = async (batch) => {
    await before?.(batch);
    seqs.push(...batch.events.map(({ event }) => event.seq));
  };
  return { seqs, onError, ...followLog(log, 'test', handler, { onError }) };
}

it('a follower backs off to 30 seconds, and never gives up', async () => {
  const log = memoryLog();
  const broker = vi.fn().mockRejectedValue(new Error('down'));
  const { seqs, onError } = follow(log, broker);
  await append(log, at(0));
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(onError.mock.calls.length).toBeLessThan(250);
  await append(log, at(1));
  broker.mockReset();
  await vi.advanceTimersByTimeAsync(30_000);
  expect(seqs).toEqual([0, 1]);
});

it('without onError, a failure goes to the console', async () => {
  const print = vi.spyOn(console, 'error').mockReturnValue();
  const log = memoryLog();
  followLog(log, 'test', () => Promise.reject(new Error('down')));
  await append(log, at(0));
  expect(print.mock.calls).toMatchObject([[{ message: 'down' }]]);
});

it.each([
  [10, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10], []],
  [9, [0, 2, 3, 4, 5, 6, 7, 8, 9, 10], [[{ code: 'replay-evicted' }]]],
])(
  'a follower that is 10 MB behind a buffer of %d Events gets what is left',
  async (perSession, left, errors) => {
    const log = memoryLog(new ReplayBuffer({ perSession }));
    const gate = withResolvers();
    const { seqs, onError } = follow(log, () => gate.promise);
    await append(log, at(0));
    for (let seq = 1; seq <= 10; seq += 1) await append(log, at(seq, 'x'.repeat(1_000_000)));
    gate.resolve();
    await vi.advanceTimersByTimeAsync(0);
    expect(seqs).toEqual(left);
    expect(onError.mock.calls).toMatchObject(errors);
  },
);

it('a follower that keeps up gets even what the log cannot replay, 500 Events at a time', async () => {
  const log = memoryLog(new ReplayBuffer({ perSession: 1 }));
  const sizes: number[] = [];
  const { seqs } = follow(log, ({ events }) => sizes.push(events.length));
  await append(log, heartbeat(), ...Array.from({ length: 500 }, (_, seq) => at(seq)));
  expect([sizes, seqs[0], seqs[500]]).toEqual([[500, 1], undefined, 499]);
});

it('a follower that is 9 MB behind still gets the Events without a session, in order', async () => {
  const log = memoryLog();
  const gate = withResolvers();
  const { seqs, onError } = follow(log, () => gate.promise);
  await append(log, at(0));
  await append(log, heartbeat(), at(1), heartbeat());
  const large = [2, 3, 4, 5, 6, 7, 8, 9, 10];
  await append(log, ...large.map((seq) => at(seq, 'x'.repeat(1_000_000))), heartbeat());
  await append(log, at(11));
  gate.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect(seqs).toEqual([0, undefined, 1, undefined, ...large, undefined, 11]);
  expect(onError).not.toHaveBeenCalled();
});

it('a follower says so when it has no room left for Events without a session', async () => {
  const log = memoryLog();
  const { onError } = follow(log, () => withResolvers().promise);
  await append(log, at(0));
  await append(log, ...Array.from({ length: 9 }, () => heartbeat('x'.repeat(1_000_000))));
  expect(onError.mock.calls).toMatchObject([[{ code: 'replay-evicted' }]]);
});

it('a stuck follower is told once, and without delay, that the log has dropped Events', async () => {
  const log = memoryLog(new ReplayBuffer({ perSession: 9 }));
  const gate = withResolvers();
  const { onError } = follow(log, () => gate.promise);
  await append(log, at(0));
  for (let seq = 1; seq <= 9; seq += 1) await append(log, at(seq, 'x'.repeat(1_000_000)));
  await vi.advanceTimersByTimeAsync(5000);
  expect(onError).not.toHaveBeenCalled();
  await append(log, at(10));
  await vi.advanceTimersByTimeAsync(1000);
  expect(onError.mock.calls).toMatchObject([[{ code: 'replay-evicted' }]]);
  gate.resolve();
  await vi.advanceTimersByTimeAsync(5000);
  expect(onError).toHaveBeenCalledOnce();
});

it('close says so if a failing batch is left in a log that is not durable', async () => {
  const log = memoryLog();
  const { close, onError } = follow(log, () => Promise.reject(new Error('down')));
  await append(log, at(0));
  await close();
  expect(onError.mock.lastCall).toMatchObject([{ code: 'closed' }]);
});

it('a follower saves its start at once, then once a second, and when it closes', async () => {
  const log = memoryLog();
  const save = vi.spyOn(log, 'setBookmark');
  const saved = () => save.mock.calls.map(([, offset]) => offset);
  const { close } = follow(log);
  for (const seq of [0, 1]) await append(log, at(seq));
  expect(saved()).toEqual(['0']);
  await vi.advanceTimersByTimeAsync(1000);
  await append(log, at(2));
  await close();
  expect(saved()).toEqual(['0', '2', '3']);
});

it('close finishes what was committed, and only then does the next follower start', async () => {
  const log = memoryLog();
  const gate = withResolvers();
  const [first, second] = [follow(log, () => gate.promise), follow(log)];
  for (const seq of [0, 1]) await append(log, at(seq));
  const closed = first.close();
  await append(log, at(2));
  gate.resolve();
  await closed;
  await vi.advanceTimersByTimeAsync(0);
  expect([first.seqs, second.seqs]).toEqual([[0, 1], [2]]);
});

it('close gives up on a handler after five seconds, and says so if the log is not durable', async () => {
  const log = memoryLog();
  const { close, onError } = follow(log, () => withResolvers().promise);
  await append(log, at(0));
  await Promise.all([close(), vi.advanceTimersByTimeAsync(5000)]);
  expect(onError.mock.calls).toMatchObject([[{ code: 'closed' }]]);
});

it.each([
  [undefined, 30_000],
  [Infinity, 300_000],
])('with graceMs %s, the next follower waits %d ms for a hung handler', async (graceMs, ms) => {
  const log = memoryLog();
  const first = followLog(log, 'test', () => withResolvers().promise, {
    graceMs,
    onError: vi.fn(),
  });
  const second = follow(log);
  await append(log, at(0));
  await Promise.all([first.close(), vi.advanceTimersByTimeAsync(5000 + ms - 1)]);
  expect(second.seqs).toEqual([]);
  await vi.advanceTimersByTimeAsync(1);
  expect(second.seqs).toEqual([0]);
});

it('after the log has lost its last commits, a follower does not save their offset', async () => {
  let reset = (): void => undefined;
  const log: EventLog = {
    ...memoryLog(),
    shared: {
      ...loneSharing(),
      onReset(listener) {
        reset = listener;
        return () => undefined;
      },
    },
  };
  const { seqs } = follow(log);
  await append(log, at(0));
  reset();
  await vi.advanceTimersByTimeAsync(0);
  expect(seqs).toEqual([0, 0]);
});

it('a follower that falls behind again while it catches up misses nothing', async () => {
  const log = memoryLog();
  await log.append([at(0)]);
  await log.setBookmark('follow:test', '0');
  const gate = withResolvers();
  const { seqs } = follow(log, () => gate.promise);
  await vi.advanceTimersByTimeAsync(0);
  for (let seq = 1; seq <= 10; seq += 1) await append(log, at(seq, 'x'.repeat(1_000_000)));
  gate.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect(seqs).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
});

it('a follower that keeps up never depends on a replay, however much it has handled', async () => {
  const log = memoryLog();
  const replay = vi.spyOn(log, 'replay');
  const { seqs } = follow(log);
  await vi.advanceTimersByTimeAsync(0);
  for (let seq = 0; seq < 10; seq += 1) await append(log, at(seq, 'x'.repeat(1_000_000)));
  expect([seqs.length, replay.mock.calls.length]).toEqual([10, 0]);
});

it('a catch-up that breaks off continues after the last Event that was handled', async () => {
  const log = memoryLog(new ReplayBuffer({ chunk: 1 }));
  await log.append([at(0), at(1), at(2)]);
  await log.setBookmark('follow:test', '0');
  vi.spyOn(log, 'replay').mockImplementationOnce(async function* (from) {
    yield* log.replay(from, 1);
    throw new Error('cut');
  });
  const { seqs } = follow(log);
  await vi.advanceTimersByTimeAsync(1000);
  expect(seqs).toEqual([0, 1, 2]);
});

it("a follower doesn't repeat what another process has handled, but its own hadn't read", async () => {
  const sync = async () => void (await log.append([handled]));
  const log: EventLog = { ...memoryLog(), shared: { ...loneSharing(), sync } };
  const handled = at(0);
  await log.setBookmark('follow:test', '1');
  const { seqs } = follow(log);
  await vi.advanceTimersByTimeAsync(0);
  await append(log, handled, at(1));
  expect(seqs).toEqual([1]);
});

it("a bookmark beyond the end of the log doesn't make the next follower skip Events", async () => {
  const log = memoryLog();
  await log.setBookmark('follow:test', '5');
  await follow(log).close();
  await append(log, at(0));
  const { seqs } = follow(log);
  await vi.advanceTimersByTimeAsync(0);
  expect(seqs).toEqual([0]);
});

it('a follower that could not save its offset tries again when it closes', async () => {
  const log = memoryLog();
  const { close } = follow(log);
  await append(log, at(0));
  vi.spyOn(log, 'setBookmark').mockRejectedValueOnce(new Error('the disk is full'));
  await vi.advanceTimersByTimeAsync(5000);
  await close();
  expect(await log.bookmark('follow:test')).toBe('1');
});

it.each(['has returned', 'returns later', 'never returns'])(
  "a former leader whose call %s leaves its successor's bookmark alone",
  async (call) => {
    const log = memoryLog();
    const lease = new AbortController();
    const gate = withResolvers();
    const setBookmark = vi.fn<EventLog['setBookmark']>().mockRejectedValue(new Error('cut'));
    const lead: Sharing['lead'] = (_name, task) => {
      void task(lease.signal);
      return { close: () => Promise.resolve() };
    };
    const shared = { ...loneSharing(), lead };
    const former = follow({ ...log, setBookmark, shared }, () => gate.promise);
    await append(log, at(0));
    if (call === 'has returned') gate.resolve();
    lease.abort();
    await vi.advanceTimersByTimeAsync(60_000);

    setBookmark.mockImplementation((name, text) => log.setBookmark(name, text));
    await log.setBookmark('follow:test', '1000');
    if (call === 'returns later') gate.resolve();
    await Promise.all([former.close(), vi.advanceTimersByTimeAsync(10_000)]);
    expect(await log.bookmark('follow:test')).toBe('1000');
  },
);

it('on Cloudflare Workers, a call that was cancelled with its request holds up no other', async () => {
  vi.stubGlobal('navigator', { userAgent: 'Cloudflare-Workers' });
  const log = memoryLog();
  const { seqs } = follow(log, vi.fn().mockReturnValueOnce(withResolvers().promise));
  for (const seq of [0, 1]) await append(log, at(seq));
  expect(seqs).toEqual([1]);
});

it('`await using` closes a follower', async () => {
  const log = memoryLog();
  const handler = vi.fn();
  {
    await using _follower = followLog(log, 'test', handler);
    await append(log, at(0));
  }
  await append(log, at(1));
  expect(handler).toHaveBeenCalledOnce();
});
