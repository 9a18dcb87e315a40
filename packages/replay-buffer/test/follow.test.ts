import { getEventListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';

import type { EventItem, Position } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';
import { expect, it, vi } from 'vitest';

import { ReplayBuffer, ReplayEvictedError, type StreamItem } from '../src/index.js';
import { command, fill, range, wire, word } from './events.js';

type Items = AsyncIterableIterator<StreamItem>;

const DONE = { done: true, value: undefined };
/** Fits about ten Events. */
const SMALL = { maxQueuedBytes: 1500 };

const position = (seq: number, session = 's'): Position => ({ session, epoch: 0, seq });
const seqs = (from: number, to: number): string =>
  range(from, to)
    .map((seq) => `0:${seq}`)
    .join(' ');

/** Reads up to `count` items, as the words of `word`. */
async function read(items: Items, count = Infinity): Promise<string> {
  const words: string[] = [];
  while (words.length < count) {
    const result = await items.next();
    if (result.done === true) break;
    const item = result.value;
    words.push(word(item.type === 'event' ? { type: 'event', wire: item } : item));
  }
  return words.join(' ');
}

/** Reads everything that a live follower has so far, by admitting one last Event to stop at. */
async function drain(buffer: ReplayBuffer, items: Items): Promise<string> {
  buffer.admit(command({ id: 'last', session: 'other' }));
  const words: string[] = [];
  while (words.at(-1) !== 'last' && words.at(-1) !== '') words.push(await read(items, 1));
  expect(words.pop()).toBe('last');
  return words.join(' ');
}

/** Only a follower reads the text of an Event without a session. */
function isFollowed(buffer: ReplayBuffer): boolean {
  const { event, json } = wire({ type: 'agent.started', session: undefined, seq: undefined });
  const getJson = vi.fn(() => json);
  buffer.admitTrusted({
    event,
    get json() {
      return getJson();
    },
  });
  return getJson.mock.calls.length > 0;
}

it.each([
  ['positions', [position(1)], seqs(2, 6)],
  ['all', 'all', seqs(0, 6)],
  ['nowhere', undefined, seqs(4, 6)],
] as const)('following from %s neither loses nor repeats an Event', async (_, from, expected) => {
  const buffer = new ReplayBuffer({ chunk: 1 });
  fill(buffer, range(0, 3));
  const items = buffer.follow(from);
  fill(buffer, [4]);
  const first = await read(items, 1);
  fill(buffer, [5, 6]);
  expect(`${first} ${await drain(buffer, items)}`).toBe(expected);
});

it('evictions before the first read do not move the start of a follower', async () => {
  const buffer = new ReplayBuffer({ perSession: 2 });
  fill(buffer, [0, 1]);
  const items = buffer.follow([position(0)]);
  fill(buffer, range(2, 5));
  expect(await drain(buffer, items)).toBe(seqs(1, 5));
});

it('a follower with live: false yields the marker and the replay, and then ends', async () => {
  const buffer = new ReplayBuffer({ perSession: 1 });
  const [, , last] = fill(buffer, range(0, 2));
  const items = buffer.follow([position(0)], { live: false });
  expect(isFollowed(buffer)).toBe(false);
  fill(buffer, [3]);
  expect((await items.next()).value).toStrictEqual({ type: 'exhausted', ...position(2) });
  expect((await items.next()).value).toEqual({ type: 'event', ...last });
  expect(await items.next()).toEqual(DONE);
});

it('a replayed Event is only parsed on demand, and survives being copied', async () => {
  const buffer = new ReplayBuffer();
  const [stored] = fill(buffer, [0]);
  using parse = vi.spyOn(JSON, 'parse');
  const [item] = await Array.fromAsync(buffer.follow('all', { live: false }));
  expect(item?.type === 'event' && item.head?.seq).toBe(0);
  expect(parse).not.toHaveBeenCalled();
  expect({ ...item }).toStrictEqual({ type: 'event', ...stored });
  expect(parse).toHaveBeenCalledOnce();
});

it("a follower's change to a live Event doesn't reroute it for another", async () => {
  const buffer = new ReplayBuffer();
  const [first, second] = [buffer.follow(), buffer.follow()];
  fill(buffer, [0]);
  Object.assign(((await first.next()).value as EventItem).event, { session: 'other' });
  const item = (await second.next()).value as EventItem;
  expect([attributesOf(item).session, item.head?.session]).toEqual(['s', 's']);
});

it('a waiting follower receives Events whatever their admission', async () => {
  const buffer = new ReplayBuffer({ perSession: 1 });
  const words = read(buffer.follow(), 4);
  const stored = wire({ seq: 5 });
  const events = [stored, stored, wire({ seq: 1 }), command({ id: 'c', session: 'other' })];
  const admissions = events.map((event) => buffer.admit(event));
  expect(admissions).toEqual(['admitted', 'duplicate', 'late', 'admitted']);
  expect(await words).toBe('0:5 0:5 0:1 c');
});

it('the marker for an evicted session waits for its next Event with a position', async () => {
  const buffer = new ReplayBuffer({ maxSessions: 1 });
  fill(buffer, range(0, 3));
  fill(buffer, [0], { session: 't' });
  const items = buffer.follow([position(1)]);
  buffer.admit(command({ id: 'c' }));
  fill(buffer, [1], { session: 't' });
  fill(buffer, [4, 5]);
  expect(await drain(buffer, items)).toBe('c 0:1 !s 0:4 0:4 0:5');
});

it.each([
  [{ seq: 7 }, '!s 0:7 0:7'],
  [{ seq: 1, epoch: 1 }, '!s 1:1 1:1'],
  [{ seq: 6 }, '0:6'],
  [{ seq: 5 }, '0:5'],
  [{ seq: 1, epoch: 1, type: 'session.started' }, '1:1'],
])('resuming an unknown session after 0:5 and admitting %o yields %s', async (members, words) => {
  const buffer = new ReplayBuffer();
  const items = buffer.follow([position(5)]);
  buffer.admit(wire(members));
  expect(await drain(buffer, items)).toBe(words);
});

it('each missed() puts a marker before the next Event at or after its position', async () => {
  const buffer = new ReplayBuffer();
  const items = buffer.follow();
  fill(buffer, [6]);
  buffer.missed(position(5));
  buffer.missed(position(9));
  fill(buffer, [4, 5, 7, 10, 11]);
  expect(await drain(buffer, items)).toBe('0:6 0:4 !s 0:5 0:5 0:7 !s 0:10 0:10 0:11');
});

it('markers that have been sent no longer count toward the limit', async () => {
  const buffer = new ReplayBuffer();
  const items = buffer.follow(undefined, SMALL);
  for (const seq of range(1, 200)) {
    buffer.missed(position(seq));
    fill(buffer, [seq]);
    expect(await read(items, 2)).toBe(`!s 0:${seq} 0:${seq}`);
  }
});

it.each([
  ['many sessions', SMALL, (index: number) => position(5, `s${index}`)],
  ['one session', {}, (index: number) => position(index)],
])('too many pending markers for %s cut a follower off', async (_, options, missedAt) => {
  const buffer = new ReplayBuffer();
  const items = buffer.follow(undefined, options);
  const follow = async (): Promise<void> => {
    for (const index of range(1, 101)) {
      buffer.missed(missedAt(index));
      await drain(buffer, items);
    }
  };
  await expect(follow()).rejects.toThrow(ReplayEvictedError);
});

it('a follower past its limit is released and throws, while another keeps going', async () => {
  const buffer = new ReplayBuffer();
  const slow = buffer.follow(undefined, SMALL);
  const fast = buffer.follow(undefined, SMALL);
  for (const seq of range(0, 29)) {
    fill(buffer, [seq]);
    expect(await read(fast, 1)).toBe(`0:${seq}`);
  }
  await fast.return?.();
  expect(isFollowed(buffer)).toBe(false);
  await expect(slow.next()).rejects.toMatchObject({ code: 'replay-evicted' });
  expect(await slow.next()).toEqual(DONE);
  expect(await read(buffer.follow('all', { live: false }))).toBe(seqs(0, 29));
});

it('one Event larger than the limit reaches a follower that is keeping up', async () => {
  const buffer = new ReplayBuffer();
  const items = buffer.follow(undefined, { maxQueuedBytes: 1 });
  fill(buffer, [0]);
  expect(await read(items, 1)).toBe('0:0');
});

it('a long replay raises the limit, but only until the follower has caught up', async () => {
  const buffer = new ReplayBuffer({ perSession: 200, chunk: 8 });
  fill(buffer, range(0, 199));
  const items = buffer.follow('all', SMALL);
  for (const index of range(0, 99)) {
    fill(buffer, [200 + index]);
    expect(await read(items, 2)).toBe(seqs(2 * index, 2 * index + 1));
  }
  expect(await drain(buffer, items)).toBe(seqs(200, 299));
  fill(buffer, range(300, 329));
  await expect(items.next()).rejects.toThrow(ReplayEvictedError);
});

it('a follower whose replay is overtaken by eviction throws and is released', async () => {
  const buffer = new ReplayBuffer({ perSession: 3, chunk: 1 });
  fill(buffer, range(0, 2));
  const items = buffer.follow('all');
  fill(buffer, [3, 4]);
  expect(await read(items, 1)).toBe('0:0');
  await expect(items.next()).rejects.toThrow(ReplayEvictedError);
  expect(isFollowed(buffer)).toBe(false);
});

it.each([
  ['abort', 0],
  ['abort', 1],
  ['abort', 3],
  ['return', 0],
  ['return', 1],
  ['return', 3],
])('%s ends and releases a follower after %i reads of two Events', async (how, reads) => {
  const buffer = new ReplayBuffer();
  fill(buffer, [0, 1]);
  const controller = new AbortController();
  const items = buffer.follow('all', { signal: controller.signal });
  await read(items, Math.min(reads, 2));
  const waiting = reads > 2 ? items.next() : undefined;
  if (how === 'abort') controller.abort();
  else void items.return?.();
  expect(isFollowed(buffer)).toBe(false);
  expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
  expect(await (waiting ?? items.next())).toEqual(DONE);
});

it('a follower whose signal is already aborted yields nothing', async () => {
  const buffer = new ReplayBuffer();
  fill(buffer, [0]);
  const items = buffer.follow('all', { signal: AbortSignal.abort() });
  expect(isFollowed(buffer)).toBe(false);
  expect(await items.next()).toEqual(DONE);
});

it('follow rejects an invalid limit without leaving a follower behind', () => {
  const buffer = new ReplayBuffer();
  expect(() => buffer.follow('all', { maxQueuedBytes: 0 })).toThrow(RangeError);
  expect(isFollowed(buffer)).toBe(false);
  buffer.follow();
  expect(isFollowed(buffer)).toBe(true);
});

it("a follower of some sessions gets no one else's Events or gap markers", async () => {
  const buffer = new ReplayBuffer({ perSession: 1 });
  fill(buffer, [0, 1, 2]);
  fill(buffer, [5, 6, 7], { session: 'theirs' });
  const options = { sessions: ['s', 'other'], ...SMALL };
  const all = buffer.follow('all', options);
  const resumed = buffer.follow([position(0, 'theirs'), position(0)], options);

  // These would overflow the queue if they counted.
  for (const seq of range(10, 30)) buffer.missed(position(seq, 'theirs'));
  fill(buffer, range(30, 60), { session: 'theirs' });
  buffer.admit(wire({ type: 'agent.started', session: undefined, seq: undefined }));
  buffer.missed(position(4));
  fill(buffer, [4]);
  expect(await drain(buffer, all)).toBe('0:2 !s 0:4 0:4');
  expect(await drain(buffer, resumed)).toBe('!s 0:2 0:2 !s 0:4 0:4');
});

it('an empty list of sessions follows none, and anything but a list is refused', async () => {
  const buffer = new ReplayBuffer();
  fill(buffer, [0]);
  const items = buffer.follow('all', { sessions: [] });
  const first = items.next();
  fill(buffer, [1]);
  await setImmediate();
  await items.return?.();
  expect(await first).toEqual(DONE);
  for (const sessions of [undefined, null, 's', [1]]) {
    expect(() => buffer.follow('all', { sessions: sessions as never })).toThrow(TypeError);
  }
  expect(isFollowed(buffer)).toBe(false);
});

it('a position that was copied from an Event without an epoch resumes after that Event', async () => {
  const buffer = new ReplayBuffer();
  fill(buffer, range(0, 2));
  const from = [{ session: 's', seq: 1 } as Position];
  expect(await read(buffer.follow(from, { live: false }))).toBe('0:2');
});
