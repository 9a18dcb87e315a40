import { describe, expect, it } from 'vitest';

import { ReplayBuffer } from '../src/index.js';
import {
  EVENT_OVERHEAD_BYTES,
  SESSION_OVERHEAD_BYTES,
  SOURCE_OVERHEAD_BYTES,
} from '../src/memory.js';
import { ALL, at, command, fill, ids, range, wire, words } from './events.js';

describe('dedupe', () => {
  it('buffer stores only the first copy of a (source, id) [B-109, E-083]', () => {
    const buffer = new ReplayBuffer();
    const first = wire({ id: 'x', seq: 1, data: { copy: 1 } });
    expect(buffer.admit(first)).toBe('admitted');
    expect(buffer.admit(wire({ id: 'x', seq: 1, data: { copy: 2 } }))).toBe('duplicate');
    expect(buffer.admit(wire({ id: 'x', seq: 7 }))).toBe('duplicate');
    expect(buffer.admit(wire({ id: 'x', seq: 1, session: 'other', source: 'aep://h/s' }))).toBe(
      'duplicate',
    );
    expect(words(buffer, ALL)).toBe('0:1 .s');
    expect(buffer.offset).toBe(1);
  });

  it('buffer never compares ids alone [B-111, E-083]', () => {
    const buffer = new ReplayBuffer();
    expect(buffer.admit(wire({ id: 'x', source: 'aep://h/1' }))).toBe('admitted');
    expect(buffer.admit(wire({ id: 'x', source: 'aep://h/2' }))).toBe('admitted');
    expect(buffer.admit(wire({ id: '1x', source: 'aep://h/' }))).toBe('admitted');
  });

  it('buffer stores equal content with a new id', () => {
    const buffer = new ReplayBuffer();
    expect(
      [wire({ id: 'x', seq: 1 }), wire({ id: 'y', seq: 2 })].map((each) => buffer.admit(each)),
    ).toEqual(['admitted', 'admitted']);
  });

  it('buffer recognises duplicate commands', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0]);
    expect(buffer.admit(command({ id: 'c' }))).toBe('admitted');
    expect(buffer.admit(command({ id: 'c' }))).toBe('duplicate');
    expect(buffer.admit(command({ id: 'c', source: 'aep://h/other' }))).toBe('admitted');
  });

  it('buffer forgets an id when its Event is evicted', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, [1], { id: 'x' });
    fill(buffer, [2, 3]);
    expect(buffer.admit(wire({ id: 'x', seq: 9 }))).toBe('admitted');
  });
});

describe('what has no place in a history', () => {
  it('buffer does not store agent-scoped Events [E-038]', () => {
    const buffer = new ReplayBuffer();
    expect(buffer.admit(wire({ type: 'agent.started', session: undefined, seq: undefined }))).toBe(
      'unbuffered',
    );
    expect(buffer.stats().events).toBe(0);
  });

  it('only a replay from an offset has a command about a session without Events', () => {
    const buffer = new ReplayBuffer();
    expect(buffer.admit(command({ id: 'c' }))).toBe('admitted');
    fill(buffer, [0]);
    expect(words(buffer, ALL)).toBe('0:0 .s');
    expect(words(buffer, { type: 'offset', offset: 0 })).toBe('c 0:0');
  });

  it('only a replay from an offset has a late Event that was kept', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, [1, 2]);
    const late = wire({ seq: 0 });
    expect([buffer.admit(late), buffer.keepLate(late)]).toEqual(['late', true]);
    expect([buffer.admit(late), buffer.keepLate(late)]).toEqual(['duplicate', false]);
    expect(words(buffer, ALL)).toBe('0:1 0:2 .s');
    expect(words(buffer, { type: 'offset', offset: 0 })).toBe('0:1 0:2 0:0');
  });
});

describe('the depth of a session', () => {
  it.each([1, 2, 5])(
    'buffer stores exactly the last %i Events of a session [B-213]',
    (perSession) => {
      const buffer = new ReplayBuffer({ perSession });
      fill(buffer, range(0, 9));
      expect(words(buffer, ALL)).toBe(
        [...range(10 - perSession, 9).map((seq) => `0:${seq}`), '.s'].join(' '),
      );
    },
  );

  it('is not exceeded by one nor missed by one', () => {
    for (const count of [9, 10, 11]) {
      const buffer = new ReplayBuffer({ perSession: 10 });
      fill(buffer, range(1, count));
      expect(buffer.stats()).toMatchObject({
        events: Math.min(count, 10),
        evicted: Math.max(0, count - 10),
      });
    }
  });

  it('buffer counts perSession per (source, session)', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    for (const source of ['aep://h/1', 'aep://h/2']) fill(buffer, range(0, 3), { source });
    fill(buffer, range(0, 3), { session: 't' });
    expect(words(buffer, ALL)).toBe('0:2 0:2 0:3 0:3 .s 0:2 0:3 .t');
  });

  it('buffer evicts the lowest position, not the oldest arrival', () => {
    const buffer = new ReplayBuffer({ perSession: 3 });
    fill(buffer, [10, 11, 5, 12]);
    expect(words(buffer, ALL)).toBe('0:10 0:11 0:12 .s');
  });

  it('buffer does not store backfill at or below the evicted position', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, [1, 5, 9, 10]);
    expect([0, 4, 5].map((seq) => buffer.admit(wire({ seq })))).toEqual(['late', 'late', 'late']);
    expect(buffer.admit(wire({ seq: 7 }))).toBe('late');
    expect(words(buffer, ALL)).toBe('0:9 0:10 .s');
    expect(buffer.offset).toBe(4);
  });

  it('buffer treats backfill below a full session as evicted', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, [0, 10]);
    buffer.admit(wire({ seq: 20 }));
    expect(words(buffer, at(0))).toBe('0:10 0:20 .s');
    expect(buffer.admit(wire({ seq: 7 }))).toBe('late');
    expect(words(buffer, at(6))).toBe('!s 0:10 0:10 0:20 .s');
    expect(words(buffer, at(7))).toBe('0:10 0:20 .s');
  });
});

describe('the number of sessions', () => {
  it('buffer evicts the session that was written longest ago if there are too many', () => {
    const buffer = new ReplayBuffer({ maxSessions: 2 });
    fill(buffer, range(0, 3), { session: 'a' });
    fill(buffer, range(0, 3), { session: 'b' });
    fill(buffer, [4], { session: 'a' });
    fill(buffer, [0], { session: 'c' });
    expect(words(buffer, ALL)).toBe('0:0 0:1 0:2 0:3 0:4 .a 0:0 .c');
    expect(buffer.stats()).toMatchObject({ sessions: 2, events: 6, evicted: 4 });
  });

  it('buffer does not count reading, duplicates or commands as writing', () => {
    const buffer = new ReplayBuffer({ maxSessions: 2 });
    fill(buffer, [0], { session: 'a', id: 'a0' });
    fill(buffer, [0], { session: 'b' });
    words(buffer, at(0, 'a'));
    expect(buffer.admit(wire({ session: 'a', id: 'a0' }))).toBe('duplicate');
    expect(buffer.admit(command({ session: 'a' }))).toBe('admitted');
    fill(buffer, [0], { session: 'c' });
    expect(words(buffer, ALL)).toBe('0:0 .b 0:0 .c');
    expect(buffer.stats().events).toBe(2);
  });

  it('buffer counts two sources of one session name as two sessions', () => {
    const buffer = new ReplayBuffer({ maxSessions: 2 });
    for (const [seq, source] of ['aep://h/1', 'aep://h/2', 'aep://h/3'].entries()) {
      fill(buffer, [seq], { source });
    }
    expect(words(buffer, ALL)).toBe('0:1 0:2 .s');
    expect(buffer.stats().sessions).toBe(2);
  });
});

describe('bytes', () => {
  const cost = (text: string) => text.length + EVENT_OVERHEAD_BYTES;
  const names = (session: string) =>
    SESSION_OVERHEAD_BYTES +
    2 * (session.length + `aep://h/${session}`.length) +
    SOURCE_OVERHEAD_BYTES +
    2 * `aep://h/${session}`.length;

  it('buffer counts the text and everything stored with it', () => {
    const buffer = new ReplayBuffer();
    const { json } = wire({ id: 'x', seq: 1, data: { pad: 'x'.repeat(1000) } });
    fill(buffer, [1], { id: 'x', data: { pad: 'x'.repeat(1000) } });
    expect(buffer.stats().bytes).toBe(cost(json) + names('s'));
  });

  it('buffer counts no bytes after everything was evicted', () => {
    const buffer = new ReplayBuffer({ perSession: 1, maxSessions: 1, maxEvictedSessions: 0 });
    for (const session of ['a', 'b']) {
      fill(buffer, [1, 2, 3], { session });
      buffer.admit(command({ session }));
    }
    fill(buffer, [0], { id: 'x', session: 'c' });
    const fresh = new ReplayBuffer();
    fill(fresh, [0], { id: 'x', session: 'c' });
    expect(buffer.stats().bytes).toBe(fresh.stats().bytes);
  });

  it('buffer evicts the session that was written longest ago if there are too many bytes', () => {
    const each =
      3 * (wire({ seq: 0, session: 'a', id: 'e000' }).json.length + EVENT_OVERHEAD_BYTES) +
      names('a');
    const buffer = new ReplayBuffer({ maxBytes: 3 * each });
    for (const session of ['a', 'b', 'c', 'd']) fill(buffer, range(0, 2), { session });
    expect(words(buffer, ALL)).toBe('0:0 0:1 0:2 .c 0:0 0:1 0:2 .d');
    expect(buffer.stats().bytes).toBeLessThanOrEqual(3 * each);
  });

  it('buffer evicts the lowest Events if only the session being written is left', () => {
    const one = wire({ seq: 100, id: 'e000' }).json.length + EVENT_OVERHEAD_BYTES;
    const buffer = new ReplayBuffer({ maxBytes: names('s') + 10 * one });
    fill(buffer, range(100, 199));
    const held = words(buffer, ALL).split(' ');
    expect(held.slice(-2)).toEqual(['0:199', '.s']);
    expect(held.length).toBeGreaterThan(8);
    expect(buffer.admit(wire({ seq: 100 }))).toBe('late');
    expect(words(buffer, at(99)).split(' ')[0]).toBe('!s');
  });

  it('buffer reports backfill as late if it would be evicted immediately', () => {
    const one = wire({ seq: 100, id: wire().event.id }).json.length + EVENT_OVERHEAD_BYTES;
    const buffer = new ReplayBuffer({ maxBytes: names('s') + 5 * one });
    fill(buffer, range(100, 110));
    const [lowest] = words(buffer, ALL).split(' ');
    const seq = Number(lowest?.slice(2));
    const roomy = new ReplayBuffer({ maxBytes: names('s') + 5 * one });
    fill(roomy, range(100, 104));
    expect(roomy.admit(wire({ seq: 50 }))).toBe('late');
    expect(words(roomy, at(60))).toBe(words(roomy, at(50)));
    expect(words(roomy, at(49)).startsWith('!s 0:100 ')).toBe(true);
    expect(seq).toBeGreaterThan(100);
  });

  it('buffer rejects an Event that is too large, drops those before it, and reports the gap', () => {
    const buffer = new ReplayBuffer({ maxBytes: 20_000 });
    fill(buffer, [0], { session: 'other' });
    fill(buffer, [0, 1, 3]);
    expect(buffer.admit(wire({ seq: 2, data: { pad: 'x'.repeat(20_000) } }))).toBe('unbuffered');
    expect(words(buffer, at(0))).toBe('!s 0:3 0:3 .s');
    expect(words(buffer, at(2))).toBe('0:3 .s');
    expect(words(buffer, at(0, 'other'))).toBe('.other');
    expect(buffer.stats().sessions).toBe(2);
    expect(buffer.admit(wire({ seq: 4, data: { pad: 'x'.repeat(20_000) } }))).toBe('unbuffered');
    expect(words(buffer, at(3))).toBe('.s?');
    expect(buffer.admit(wire({ session: 'new', seq: 4, data: { pad: 'x'.repeat(20_000) } }))).toBe(
      'unbuffered',
    );
    expect(words(buffer, at(3, 'new'))).toBe('.new?');
    expect(words(buffer, at(4, 'new'))).toBe('.new');
  });
});

describe('a command', () => {
  it('buffer replays a command after the highest position at its arrival', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0, 1]);
    buffer.admit(command({ id: 'c1' }));
    fill(buffer, [2]);
    buffer.admit(command({ id: 'c2' }));
    buffer.admit(command({ id: 'c3', type: 'attention.routed', source: 'aep://h/router' }));
    expect(words(buffer, ALL)).toBe('0:0 0:1 c1 0:2 c2 c3 .s');
    expect(words(buffer, at(0))).toBe('0:1 c1 0:2 c2 c3 .s');
    expect(words(buffer, at(1))).toBe('c1 0:2 c2 c3 .s');
    expect(words(buffer, at(2))).toBe('c2 c3 .s');
    expect(words(buffer, at(3))).toBe('.s');
  });

  it('buffer opens no session for a command [E-128]', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0]);
    buffer.admit(command({ id: 'c1' }));
    expect(buffer.stats()).toMatchObject({ sessions: 1, events: 2 });
  });

  it('buffer keeps the place of a command when backfill arrives', () => {
    const buffer = new ReplayBuffer();
    fill(buffer, [0, 5]);
    buffer.admit(command({ id: 'c1' }));
    fill(buffer, [3, 9, 5]);
    expect(words(buffer, ALL)).toBe('0:0 0:3 0:5 c1 0:5 0:9 .s');
  });

  it('buffer counts commands separately, and evicts only older commands for them', () => {
    const buffer = new ReplayBuffer({ perSession: 3 });
    fill(buffer, [0, 1, 2]);
    for (const id of ['c1', 'c2', 'c3', 'c4', 'c5']) {
      expect(buffer.admit(command({ id }))).toBe('admitted');
    }
    expect(words(buffer, ALL)).toBe('0:0 0:1 0:2 c3 c4 c5 .s');
    expect(words(buffer, at(0))).toBe('0:1 0:2 c3 c4 c5 .s');
  });

  it('buffer evicts a command with the last Event at its position', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, [0]);
    buffer.admit(command({ id: 'c1' }));
    fill(buffer, [0, 1]);
    expect(words(buffer, ALL)).toBe('c1 0:0 0:1 .s');
    fill(buffer, [2]);
    expect(words(buffer, ALL)).toBe('0:1 0:2 .s');
    expect(buffer.admit(command({ id: 'c1' }))).toBe('admitted');
  });

  it('buffer replays a command about several sessions of one name once, at their highest position', () => {
    const buffer = new ReplayBuffer({ perSession: 2 });
    fill(buffer, [0, 1], { source: 'aep://h/1' });
    fill(buffer, [7], { source: 'aep://h/2' });
    buffer.admit(command({ id: 'c' }));
    expect(words(buffer, ALL)).toBe('0:0 0:1 0:7 c .s');
    expect(words(buffer, at(5))).toBe('!s 0:7 0:7 c .s');
    fill(buffer, [8, 9], { source: 'aep://h/2' });
    expect(words(buffer, ALL)).toBe('0:0 0:1 0:8 0:9 .s');
    expect(buffer.stats().events).toBe(4);
  });

  it('buffer makes room for a command with other sessions and older commands, never with Events of its session', () => {
    const pad = { pad: 'x'.repeat(1000) };
    const buffer = new ReplayBuffer({ maxBytes: 15_000 });
    fill(buffer, [0], { session: 'other', data: pad });
    fill(buffer, [0, 1, 2], { data: pad });
    for (let index = 0; index < 30; index++) {
      expect(buffer.admit(command({ id: `c${index}`, data: pad }))).toBe('admitted');
    }
    expect(buffer.stats().bytes).toBeLessThanOrEqual(15_000);
    const held = words(buffer, ALL);
    expect(held).toMatch(/^0:0 0:1 0:2 c\d\d .* c28 c29 \.s$/);
    expect(buffer.admit(command({ data: { pad: 'x'.repeat(15_000) } }))).toBe('unbuffered');
    expect(words(buffer, ALL)).toBe(held);
  });

  it("buffer evicts a session's earliest Events as a last resort, and only for a command", () => {
    const buffer = new ReplayBuffer({ maxBytes: 10_000 });
    fill(buffer, range(0, 20), { data: { pad: 'x'.repeat(400) } });
    const held = ids(buffer, ALL);
    const data = { pad: 'x'.repeat(6000) };
    expect(buffer.admit(command({ id: 'r', type: 'attention.routed', data }))).toBe('unbuffered');
    expect(ids(buffer, ALL)).toEqual(held);
    expect(buffer.admit(command({ id: 'c', data }))).toBe('admitted');
    expect(ids(buffer, ALL).slice(-2)).toEqual([held.at(-1), 'c']);
  });

  it('buffer stores a command for a session that it has evicted, up to the usual limit', () => {
    const buffer = new ReplayBuffer({ maxSessions: 1, perSession: 2 });
    fill(buffer, [0]);
    fill(buffer, [0], { session: 'other', id: 'other' });
    for (const id of 'abc') expect(buffer.admit(command({ id }))).toBe('admitted');
    const from = { type: 'offset', offset: 0, skipEvicted: true } as const;
    expect(ids(buffer, from)).toEqual(['other', 'b', 'c']);
  });
});

it('a replay that skips evicted Events goes on if one that it has already read is evicted', () => {
  const buffer = new ReplayBuffer({ perSession: 2, chunk: 1 });
  fill(buffer, [0, 1]);
  for (const seq of [0, 1, 2]) buffer.admit(wire({ id: `other-${seq}`, session: 'other', seq }));
  const replay = buffer.replay({ type: 'offset', offset: 0, skipEvicted: true }, buffer.offset);
  replay.next();
  fill(buffer, [2]);
  expect([...replay].flat()).toMatchObject([{ offset: 2 }, { offset: 4 }, { offset: 5 }]);
});
