import { describe, expect, it } from 'vitest';

import { ReplayBuffer, type Replayed, ReplayEvictedError } from '../src/index.js';
import { command, fill, ids, range, wire, word, words } from './events.js';

function next(replay: Iterator<readonly Replayed[], void, void>): string {
  const { done, value } = replay.next();
  return done === true ? 'done' : value.map(word).join(' ');
}

describe('a replay in order of admission', () => {
  it('replay returns the Events of all sessions between two offsets', () => {
    const buffer = new ReplayBuffer({ chunk: 2 });
    fill(buffer, [5, 3], { session: 'a' });
    const mark = buffer.offset;
    fill(buffer, [9, 1], { session: 'b' });
    buffer.admit(command({ id: 'c', session: 'b' }));
    fill(buffer, [4], { session: 'a' });
    expect(words(buffer, { type: 'offset', offset: 0 })).toBe('0:5 0:3 0:9 0:1 c 0:4');
    expect(words(buffer, { type: 'offset', offset: mark })).toBe('0:9 0:1 c 0:4');
    expect(words(buffer, { type: 'offset', offset: mark }, mark + 2)).toBe('0:9 0:1');
    expect(words(buffer, { type: 'offset', offset: buffer.offset })).toBe('');
    expect(words(buffer, { type: 'offset', offset: 99 })).toBe('');
  });

  it('replay returns each admitted Event once', () => {
    const buffer = new ReplayBuffer();
    const came = [
      wire({ id: 'x' }),
      wire({ id: 'x' }),
      wire({ id: 'y', seq: 1 }),
      wire({ type: 'agent.started', session: undefined, seq: undefined }),
      command({ id: 'n', session: 'none' }),
      command({ id: 'c' }),
    ];
    const orders = came.map((each) => [buffer.admit(each), buffer.offset]);
    expect(orders).toEqual([
      ['admitted', 1],
      ['duplicate', 1],
      ['admitted', 2],
      ['unbuffered', 2],
      ['admitted', 3],
      ['admitted', 4],
    ]);
    expect(ids(buffer, { type: 'offset', offset: 0 })).toEqual(['x', 'y', 'n', 'c']);
  });

  it("a loss takes an offset, which doesn't count as evicted", () => {
    const buffer = new ReplayBuffer();
    buffer.admit(wire({ id: 'x' }));
    buffer.markLoss();
    buffer.missed({ session: 'other', epoch: 0, seq: 5 });
    buffer.admit(wire({ id: 'y', seq: 1 }));
    buffer.markLoss();
    expect([0, 1, 2, 3, 4, 5].map((offset) => buffer.findLoss(offset))).toEqual([
      2,
      2,
      3,
      5,
      5,
      undefined,
    ]);
    expect(ids(buffer, { type: 'offset', offset: 0 })).toEqual(['x', 'y']);
    expect(buffer.stats().evicted).toBe(0);
  });

  it("a session's loss doesn't cost it the earlier Events that are stored", () => {
    const buffer = new ReplayBuffer();
    buffer.admit(wire({ id: 'x' }));
    buffer.missed({ session: 's', epoch: 0, seq: 5 });
    buffer.admit(wire({ id: 'y', seq: 5 }));
    expect(ids(buffer, { type: 'offset', offset: 0 })).toEqual(['x', 'y']);
  });

  it("a loss that's been forgotten is reported at once", () => {
    const buffer = new ReplayBuffer();
    for (let count = 0; count < 1010; count += 1) buffer.markLoss();
    expect([5, 500].map((offset) => buffer.findLoss(offset))).toEqual([5, 501]);
  });

  it('replay ends where it was requested while Events are added', () => {
    const buffer = new ReplayBuffer({ chunk: 2 });
    fill(buffer, range(0, 2));
    const replay = buffer.replay({ type: 'offset', offset: 0 }, Infinity);
    expect(next(replay)).toBe('0:0 0:1');
    fill(buffer, [3, 4]);
    expect([next(replay), next(replay)]).toEqual(['0:2', 'done']);
  });

  it('replay returns the remaining Events, then throws if the next one was evicted [B-218]', () => {
    const buffer = new ReplayBuffer({ perSession: 2, chunk: 10 });
    fill(buffer, [0], { session: 'a' });
    fill(buffer, range(0, 2), { session: 'b' });
    const replay = buffer.replay({ type: 'offset', offset: 0 }, buffer.offset);
    expect(next(replay)).toBe('0:0');
    expect(() => next(replay)).toThrow(ReplayEvictedError);
    expect(words(buffer, { type: 'offset', offset: 2 })).toBe('0:1 0:2');
  });

  it('replay throws if the last Event was evicted', () => {
    const buffer = new ReplayBuffer({ maxSessions: 1 });
    fill(buffer, [0, 1], { session: 'a' });
    const mark = buffer.offset;
    fill(buffer, [0], { session: 'b' });
    expect(() => words(buffer, { type: 'offset', offset: 0 }, mark)).toThrow(ReplayEvictedError);
    expect(words(buffer, { type: 'offset', offset: mark })).toBe('0:0');
  });

  it('replay ignores evictions in sessions that are not wanted', () => {
    const buffer = new ReplayBuffer({ perSession: 2, maxSessions: 2, maxEvictedSessions: 1 });
    fill(buffer, [0], { session: 'a' });
    fill(buffer, range(0, 9), { session: 'b' });
    fill(buffer, [1], { session: 'a' });
    fill(buffer, [0], { session: 'c' });
    const only = (session: string) =>
      words(buffer, { type: 'offset', offset: 0 }, buffer.offset, { sessions: new Set([session]) });
    expect(only('a')).toBe('0:0 0:1');
    expect(() => only('b')).toThrow(ReplayEvictedError);
    // `a` has lost nothing, `d` never had Events, and later `b` is forgotten.
    expect(only('d')).toBe('');
    fill(buffer, [0], { session: 'd' });
    fill(buffer, [0], { session: 'e' });
    expect(() => only('b')).toThrow(ReplayEvictedError);
    expect(() => only('a')).toThrow(ReplayEvictedError);
  });

  it('replay throws if a wanted session was evicted and stored again, but not after that', () => {
    const buffer = new ReplayBuffer({ maxSessions: 1 });
    fill(buffer, [0], { session: 'a' });
    fill(buffer, [0], { session: 'b' });
    fill(buffer, [1], { session: 'a' });
    const hint = { sessions: new Set(['a']) };
    expect(() => words(buffer, { type: 'offset', offset: 0 }, buffer.offset, hint)).toThrow(
      ReplayEvictedError,
    );
    expect(words(buffer, { type: 'offset', offset: 1 }, buffer.offset, hint)).toBe('0:1');
  });
});
