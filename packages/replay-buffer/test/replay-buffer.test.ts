import { describe, expect, it } from 'vitest';

import { ReplayBuffer } from '../src/index.js';
import { ALL, at, command, fill, ids, range, steps, wire, words } from './events.js';

describe('order', () => {
  it('replay is sorted by (epoch, seq), whatever the order of arrival [E-078, E-081]', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0, 1, 5, 3, 2, 9, 4]);
    expect(words(buffer, ALL)).toBe('0:0 0:1 0:2 0:3 0:4 0:5 0:9 .s');
  });

  it('buffer compares epoch before seq [B-165, E-081]', () => {
    const buffer = new ReplayBuffer();
    const big = Number.MAX_SAFE_INTEGER;
    for (const [epoch, seq] of [
      [1_767_225_600_001, 0],
      [1_767_225_600_000, big],
      [1_767_225_600_000, big - 1],
      [0, big],
      [0, 0],
    ] as const) {
      buffer.admit(wire({ epoch, seq }));
    }
    expect(words(buffer, ALL)).toBe(
      `0:0 0:${big} 1767225600000:${big - 1} 1767225600000:${big} 1767225600001:0 .s`,
    );
    expect(words(buffer, at(big - 1, 's', 1_767_225_600_000))).toBe(
      `1767225600000:${big} 1767225600001:0 .s`,
    );
  });

  it('buffer reads a missing epoch as 0, and ignores time [E-032, E-082]', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [1], { epoch: 0, time: '2026-01-01T00:00:09Z' });
    fill(buffer, [2], { time: '2026-01-01T00:00:01Z' });
    expect(words(buffer, at(1))).toBe('0:2 .s');
  });

  it('buffer treats a lower seq without a new epoch as backfill [E-079]', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0, 5, 1]);
    expect(words(buffer, at(1))).toBe('0:5 .s');
  });

  it('buffer stores two Events with one position, in the order of arrival', () => {
    const buffer = new ReplayBuffer();
    for (const id of ['first', 'second', 'third']) buffer.admit(wire({ id, seq: 3 }));
    fill(buffer, [2, 4]);
    expect(ids(buffer, at(2))).toEqual(['first', 'second', 'third', expect.any(String)]);
  });
});

describe('a resume', () => {
  it('replay starts strictly after the position [B-165, E-090]', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, range(0, 9));
    expect(words(buffer, at(6))).toBe('0:7 0:8 0:9 .s');
    expect(words(buffer, at(9))).toBe('.s');
    expect(words(buffer, at(99))).toBe('.s');
    expect(words(buffer, at(0, 's', 1))).toBe('.s');
  });

  it('replay sends no marker for unused seq numbers [B-167]', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0, 10, 20]);
    expect(words(buffer, at(5))).toBe('0:10 0:20 .s');
  });

  it('replay returns all Events of a later epoch', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, range(0, 50), { epoch: 1 });
    fill(buffer, range(0, 2), { epoch: 2 });
    expect(words(buffer, at(50, 's', 1))).toBe('2:0 2:1 2:2 .s');
  });

  it('replay of an unknown session returns no Events, and lets its next one decide about a gap', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, range(0, 3));
    expect(steps(buffer, at(7, 'other'))).toEqual([
      { type: 'session-end', session: 'other', gap: true, after: { epoch: 0, seq: 7 } },
    ]);
    expect(words(buffer, { type: 'positions', positions: [] })).toBe('');
  });

  it('replay returns sessions in the requested order, and starts at the lower position if one is named twice', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, range(0, 3), { session: 'a' });
    fill(buffer, range(0, 3), { session: 'b' });
    const positions = [
      { session: 'b', epoch: 0, seq: 2 },
      { session: 'a', epoch: 0, seq: 2 },
      { session: 'b', epoch: 0, seq: 1 },
    ];
    expect(words(buffer, { type: 'positions', positions })).toBe('0:2 0:3 .b 0:3 .a');
  });

  it('replay finds a position near the end of a long session', () => {
    const buffer = new ReplayBuffer({ perSession: 5000, chunk: 7 });
    fill(buffer, range(0, 5000));
    expect(words(buffer, at(4999))).toBe('0:5000 .s');
  });

  it('replay returns Events that arrived while no consumer was connected', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0]);
    expect(words(buffer, at(0))).toBe('.s');
    fill(buffer, range(1, 10));
    expect(words(buffer, at(0)).split(' ')).toHaveLength(11);
  });
});

describe('replay of all', () => {
  it("replay of 'all' returns every stored session from its earliest Event [B-101]", () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, range(0, 3), { session: 'a' });
    fill(buffer, range(0, 1), { session: 'b' });
    expect(words(buffer, ALL)).toBe('0:2 0:3 .a 0:0 0:1 .b');
  });

  it("replay of 'all' has no markers, even after evictions [B-106]", () => {
    const buffer = new ReplayBuffer({ perSession: 2, maxSessions: 2 });
    for (const session of ['a', 'b', 'c']) fill(buffer, range(5, 9), { session });
    expect(words(buffer, ALL)).toBe('0:8 0:9 .b 0:8 0:9 .c');
  });

  it("replay of 'all' leaves out sessions that were evicted completely [B-105]", () => {
    const buffer = new ReplayBuffer({ maxSessions: 1 });
    fill(buffer, [0], { session: 'a' });
    fill(buffer, [0], { session: 'b' });
    expect(words(buffer, ALL)).toBe('0:0 .b');
  });
});

describe('returned Events', () => {
  it('replay returns Events as received, as text and parsed', () => {
    const buffer = new ReplayBuffer();
    const members = {
      seq: 1,
      note: 'x',
      data: { text: 'é … 🚀 事件 \u0001', nested: { n: [1, 1e3, null, true] } },
    };
    const came = [wire(members), wire({ seq: 2 }), command({ id: 'c' })];
    for (const each of came) buffer.admit(each);
    expect(
      steps(buffer, ALL)
        .filter((step) => step.type === 'event')
        .map((step) => step.wire),
    ).toEqual(came);
  });

  it('replay ends at the requested offset', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0, 1, 2]);
    const { offset } = buffer;
    expect(offset).toBe(3);
    fill(buffer, [3, 1.5 * 2 + 1]);
    buffer.admit(command());
    expect(words(buffer, at(0), offset)).toBe('0:1 0:2 .s');
    expect(words(buffer, ALL, 0)).toBe('.s');
    expect(words(buffer, at(0), Infinity).split(' ')).toHaveLength(6);
  });

  it('replay ends where it was requested, even if Events arrive before it is read', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0, 1]);
    const replay = buffer.replay(ALL, Infinity);
    fill(buffer, [2]);
    expect([...replay].flat()).toHaveLength(3);
  });

  it('replay returns Events and markers only for the sessions of the hint', () => {
    const buffer = new ReplayBuffer({ perSession: 1 });
    fill(buffer, [4, 5], { session: 'a' });
    fill(buffer, [4, 5], { session: 'b' });
    const positions = [
      { session: 'a', epoch: 0, seq: 1 },
      { session: 'b', epoch: 0, seq: 1 },
    ];
    const hint = { sessions: new Set(['b', 'c']) };
    expect(words(buffer, { type: 'positions', positions }, buffer.offset, hint)).toBe(
      '.a !b 0:5 0:5 .b',
    );
    expect(words(buffer, ALL, buffer.offset, hint)).toBe('0:5 .b');
    expect(words(buffer, { type: 'offset', offset: 3 }, buffer.offset, hint)).toBe('0:5');
    expect(words(buffer, { type: 'offset', offset: 1 }, 2, hint)).toBe('');
  });

  it('replay limits the text of each chunk', () => {
    const buffer = new ReplayBuffer();
    for (let seq = 0; seq < 6; seq += 1) buffer.admit(wire({ seq, subject: 'x'.repeat(100_000) }));
    expect(
      [...buffer.replay(ALL, buffer.offset)].map(
        (chunk) => chunk.filter(({ type }) => type === 'event').length,
      ),
    ).toEqual([3, 3, 0]);
    expect(
      [...buffer.replay({ type: 'offset', offset: 0 }, buffer.offset)].map((chunk) => chunk.length),
    ).toEqual([3, 3]);
  });

  it('replay limits the steps of each chunk', () => {
    const buffer = new ReplayBuffer({ chunk: 4 });
    fill(buffer, range(0, 5), { session: 'a' });
    fill(buffer, range(0, 1), { session: 'b' });
    expect([...buffer.replay(ALL, buffer.offset)].map((chunk) => chunk.length)).toEqual([4, 4, 2]);
    expect(
      [...buffer.replay({ type: 'offset', offset: 0 }, buffer.offset)].map((chunk) => chunk.length),
    ).toEqual([4, 4]);
    expect([...new ReplayBuffer().replay(ALL, 0)]).toEqual([]);
  });

  it('stats() returns the number of sessions, Events and evictions', () => {
    const buffer = new ReplayBuffer({ perSession: 3 });
    expect(buffer.stats()).toEqual({ sessions: 0, events: 0, bytes: 0, evicted: 0 });
    fill(buffer, range(0, 4));
    buffer.admit(command());
    fill(buffer, [0], { session: 't' });
    expect(buffer.stats()).toEqual({
      sessions: 2,
      events: 5,
      bytes: expect.any(Number),
      evicted: 2,
    });
    expect(buffer.perSession).toBe(3);
    expect(buffer.offset).toBe(7);
  });
});
