import { describe, expect, it } from 'vitest';

import { ReplayBuffer } from '../src/index.js';
import { ALL, at, fill, range, steps, wire, words } from './events.js';

describe('a position older than the buffer', () => {
  it('replay sends a marker with the next position before the Events of a session if the position was evicted [B-099, B-100, B-045]', () => {
    const buffer = new ReplayBuffer({ perSession: 3 });
    fill(buffer, range(0, 9));
    expect(words(buffer, at(2))).toBe('!s 0:7 0:7 0:8 0:9 .s');
    expect(steps(buffer, at(2))[0]).toEqual({ type: 'exhausted', session: 's', epoch: 0, seq: 7 });
  });

  it('replay sends a marker only for positions below the highest evicted one [B-213]', () => {
    const buffer = new ReplayBuffer({ perSession: 3 });
    fill(buffer, [0, 10, 20, 30, 40]);
    expect(words(buffer, at(9))).toBe('!s 0:20 0:20 0:30 0:40 .s');
    expect(words(buffer, at(10))).toBe('0:20 0:30 0:40 .s');
    expect(words(buffer, at(15))).toBe('0:20 0:30 0:40 .s');
  });

  it('replay sends no marker if nothing was evicted, even if seq starts at 1 or the epoch changes', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [1], { type: 'session.started' });
    fill(buffer, [2, 3]);
    fill(buffer, [0, 1], { epoch: 1 });
    expect(words(buffer, at(0))).toBe('0:1 0:2 0:3 1:0 1:1 .s');
    expect(words(buffer, at(3))).toBe('1:0 1:1 .s');
    expect(words(buffer, at(99))).toBe('1:0 1:1 .s');
  });

  it('replay sends a marker if Events of an earlier epoch were evicted', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, [0, 1], { epoch: 1 });
    fill(buffer, [0, 1], { epoch: 2 });
    expect(words(buffer, at(0, 's', 1))).toBe('!s 2:0 2:0 2:1 .s');
    expect(words(buffer, at(1, 's', 1))).toBe('2:0 2:1 .s');
  });

  it('replay names the earliest position that is left after each eviction', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    const seen: string[] = [];
    for (const seq of range(0, 5)) {
      fill(buffer, [seq]);
      seen.push(words(buffer, at(0)));
    }
    expect(seen).toEqual([
      '.s',
      '0:1 .s',
      '0:1 0:2 .s',
      '!s 0:2 0:2 0:3 .s',
      '!s 0:3 0:3 0:4 .s',
      '!s 0:4 0:4 0:5 .s',
    ]);
  });

  it('replay names the position itself if one of its two Events was evicted', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, [4, 5, 5, 6].slice(0, 3));
    fill(buffer, [6]);
    expect(words(buffer, at(4))).toBe('!s 0:5 0:5 0:6 .s');
    expect(words(buffer, at(5))).toBe('0:6 .s');
  });
});

describe('a session that was joined midway', () => {
  it('replay sends a marker if the start of a session is unknown, unless the position directly precedes the first Event', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [100, 101]);
    expect(words(buffer, at(98))).toBe('!s 0:100 0:100 0:101 .s');
    expect(words(buffer, at(99))).toBe('0:100 0:101 .s');
    expect(words(buffer, at(100))).toBe('0:101 .s');
    expect(words(buffer, ALL)).toBe('0:100 0:101 .s');
  });

  it('replay sends a marker if the position is in an earlier epoch than the first Event', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [1], { epoch: 1 });
    expect(words(buffer, at(0, 's', 0))).toBe('!s 1:1 1:1 .s');
    expect(words(buffer, at(0, 's', 1))).toBe('1:1 .s');
  });

  it.each([
    ['session.started at any position', { type: 'session.started', seq: 40, epoch: 2 }],
    ['epoch 0, seq 0', { seq: 0 }],
  ])('replay sends no marker if the first Event was %s', (_, members) => {
    const buffer = new ReplayBuffer();
    buffer.admit(wire(members));
    expect(words(buffer, at(0, 's', 0))).not.toContain('!');
    expect(words(buffer, at(5, 's', 1))).not.toContain('!');
  });

  it('replay sends a marker even if session.started arrives later', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [100]);
    fill(buffer, [1], { type: 'session.started', epoch: 0 });
    expect(words(buffer, at(1))).toBe('0:100 .s');
  });

  it('replay compares with the earliest stored Event, so backfill changes the result', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [100, 90]);
    expect(words(buffer, at(88))).toBe('!s 0:90 0:90 0:100 .s');
    expect(words(buffer, at(89))).toBe('0:90 0:100 .s');
    expect(words(buffer, at(95))).toBe('0:100 .s');
  });

  it('replay compares with the highest evicted position as soon as there is one', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, [100, 110, 120]);
    expect(words(buffer, at(99))).toBe('!s 0:110 0:110 0:120 .s');
    expect(words(buffer, at(100))).toBe('0:110 0:120 .s');
    expect(words(buffer, at(105))).toBe('0:110 0:120 .s');
  });
});

describe('two sources that share a session name', () => {
  const both = (perSession = 100) => {
    const buffer = new ReplayBuffer({ perSession });
    fill(buffer, [0, 2, 4], { source: 'aep://h/1' });
    fill(buffer, [0, 1, 2, 3], { source: 'aep://h/2' });
    return buffer;
  };

  it('replay merges two sources of one session name by position', () => {
    const buffer = both();
    expect(words(buffer, ALL)).toBe('0:0 0:0 0:1 0:2 0:2 0:3 0:4 .s');
    expect(words(buffer, at(1))).toBe('0:2 0:2 0:3 0:4 .s');
  });

  it('replay sends one marker for both sources, with the lowest following position [B-214]', () => {
    const buffer = both(3);
    expect(words(buffer, at(1))).toBe('0:2 0:2 0:3 0:4 .s');
    expect(words(buffer, at(0))).toBe('!s 0:2 0:2 0:2 0:3 0:4 .s');
    fill(buffer, [5], { source: 'aep://h/1' });
    expect(words(buffer, at(1))).toBe('!s 0:3 0:3 0:4 0:5 .s');
  });

  it('replay sends a marker if one of the sources was evicted completely', () => {
    const buffer = new ReplayBuffer({ maxSessions: 2 });
    fill(buffer, [5], { source: 'aep://h/1' });
    fill(buffer, [3, 9].slice(0, 1), { source: 'aep://h/2', type: 'session.started' });
    fill(buffer, [9], { source: 'aep://h/2' });
    fill(buffer, [0], { session: 'other' });
    expect(words(buffer, at(4))).toBe('!s 0:9 0:9 .s');
    expect(words(buffer, at(5))).toBe('0:9 .s');
  });
});

describe('a session that was evicted whole', () => {
  const gone = (options = {}) => {
    const buffer = new ReplayBuffer({ maxSessions: 1, ...options });
    fill(buffer, range(0, 5));
    fill(buffer, [0], { session: 'other' });
    return buffer;
  };

  it('replay reports a gap without a position if the session was evicted completely', () => {
    const buffer = gone();
    expect(steps(buffer, at(2))).toEqual([{ type: 'session-end', session: 's', gap: true }]);
    expect(words(buffer, at(4))).toBe('.s?');
  });

  it("replay reports no gap if the position covers all evicted Events, or for 'all'", () => {
    const buffer = gone();
    expect(steps(buffer, at(5))).toEqual([{ type: 'session-end', session: 's' }]);
    expect(words(buffer, ALL)).toBe('0:0 .other');
  });

  it('replay sends the marker as soon as the session has Events again', () => {
    const buffer = gone();
    fill(buffer, [6, 7]);
    expect(words(buffer, at(2))).toBe('!s 0:6 0:6 0:7 .s');
    expect(words(buffer, at(5))).toBe('0:6 0:7 .s');
  });

  it('replay names an Event after its bound if there is none within it', () => {
    const buffer = gone();
    const { offset } = buffer;
    fill(buffer, [6, 7]);
    expect(words(buffer, at(2), offset)).toBe('!s 0:6 .s');
  });

  it('buffer does not store evicted Events again', () => {
    const buffer = gone();
    expect([0, 3, 5].map((seq) => buffer.admit(wire({ seq })))).toEqual(['late', 'late', 'late']);
    expect(buffer.stats()).toMatchObject({ sessions: 1, events: 1 });
    expect(words(buffer, at(0, 'other'))).toBe('.other');
  });

  it('buffer forgets evicted sessions in the order of their eviction', () => {
    const buffer = new ReplayBuffer({ maxSessions: 1, maxEvictedSessions: 2 });
    for (const session of ['a', 'b', 'c', 'd']) fill(buffer, [0, 1], { session });
    expect(['a', 'b', 'c'].map((session) => words(buffer, at(0, session)))).toEqual([
      '.a~',
      '.b?',
      '.c?',
    ]);
    expect(words(gone({ maxEvictedSessions: 0 }), at(0))).toBe('.s~');
  });

  it('buffer remembers the last evicted session even if `bytes` is very small', () => {
    const buffer = gone({ maxBytes: 3000 });
    expect(words(buffer, at(2))).toBe('.s?');
  });

  it('replay reports a gap if another source of the name has no Event after the position', () => {
    const buffer = new ReplayBuffer({ maxSessions: 2 });
    fill(buffer, [0], { source: 'aep://h/2' });
    fill(buffer, [9], { source: 'aep://h/1', type: 'session.started' });
    fill(buffer, [1], { source: 'aep://h/2' });
    fill(buffer, [0], { session: 'other' });
    expect(words(buffer, at(5))).toBe('.s?');
    expect(words(buffer, at(0))).toBe('!s 0:1 0:1 .s');
  });
});

describe('Events that are missing where this buffer is filled from', () => {
  it('missed() puts the marker between the stored Events and the later ones [B-100]', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, range(0, 5));
    buffer.missed({ session: 's', epoch: 0, seq: 9 });
    expect(words(buffer, at(4))).toBe('0:5 !s 0:9 .s');
    fill(buffer, [9, 10]);
    expect(words(buffer, at(3))).toBe('0:4 0:5 !s 0:9 0:9 0:10 .s');
    expect(words(buffer, at(5))).toBe('!s 0:9 0:9 0:10 .s');
    expect(words(buffer, at(8))).toBe('0:9 0:10 .s');
    fill(buffer, [7]);
    expect(words(buffer, at(5))).toBe('!s 0:7 0:7 !s 0:9 0:9 0:10 .s');
  });

  it('missed() gives a marker if it comes after later Events, unless those before are there', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0, 1, 2, 5]);
    buffer.missed({ session: 's', epoch: 0, seq: 2 });
    expect(words(buffer, at(0))).toBe('0:1 0:2 0:5 .s');
    buffer.missed({ session: 's', epoch: 0, seq: 5 });
    expect(words(buffer, at(2))).toBe('!s 0:5 0:5 .s');
  });

  it('a named loss at the end hides no later unknown one', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0, 1]);
    buffer.missed({ session: 's', epoch: 0, seq: 5 });
    buffer.markLoss();
    expect(steps(buffer, at(1))).toMatchObject([{ seq: 5 }, { gap: true, after: { seq: 4 } }]);
  });

  it('missed() works for a session without stored Events, whatever its source', () => {
    const buffer = new ReplayBuffer();
    buffer.missed({ session: 's', epoch: 3, seq: 0 });
    expect(words(buffer, at(999, 's', 2))).toBe('!s 3:0 .s');
    fill(buffer, [0], { epoch: 3 });
    expect(words(buffer, at(999, 's', 2))).toBe('!s 3:0 3:0 .s');
  });

  it('missed() ignores the first possible position', () => {
    const buffer = new ReplayBuffer();
    buffer.missed({ session: 's', epoch: 0, seq: 0 });
    fill(buffer, range(0, 2));
    expect(words(buffer, at(0))).toBe('0:1 0:2 .s');
  });

  it('missed() at a lower position leaves a higher one in force', () => {
    const buffer = new ReplayBuffer();
    buffer.missed({ session: 's', epoch: 0, seq: 9 });
    buffer.missed({ session: 's', epoch: 0, seq: 4 });
    expect(words(buffer, at(6))).toBe('!s 0:9 .s');
  });
});
