import { buildWire, type EventOverrides } from '@aepkit/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { Memory } from '../../src/resume/memory.js';
import { ProcessedPositions } from '../../src/resume/positions.js';

const names = ['__proto__', 'constructor', 'toString', '0', 'a:b', ' ', 'é'];
const wire = (overrides: EventOverrides) => buildWire(overrides);

describe('bounds', () => {
  it.each([0, -1, 0.5, NaN])('Memory rejects %d as a limit', (bound) => {
    expect(() => new Memory({ maxSeen: bound })).toThrow(RangeError);
    expect(() => new Memory({ maxSessions: bound })).toThrow(RangeError);
  });

  it('Memory keeps its limits if a peer opens one session after another and no client saves', () => {
    const memory = new Memory({ maxSeen: 10, maxSessions: 10 });
    memory.connected('all', []);
    for (let i = 0; i < 1_000; i += 1) {
      memory.taken(wire({ id: `e${i}`, session: `s${i}`, seq: 0 }));
    }
    expect(memory.positions()).toHaveLength(10);
    expect(memory.resumePositions()).toHaveLength(10);
  });

  it('Memory keeps a session that changes all the time', () => {
    const memory = new Memory({ maxSessions: 2 });
    memory.connected('all', []);
    for (let i = 0; i < 100; i += 1) {
      memory.taken(wire({ id: `busy${i}`, session: 'busy', seq: i }));
      memory.taken(wire({ id: `other${i}`, session: `other${i}`, seq: 0 }));
    }
    expect(memory.positions().map(({ session, seq }) => [session, seq])).toEqual([
      ['busy', 99],
      ['other99', 0],
    ]);
  });
});

describe('names that a peer chose', () => {
  it('Memory treats names such as __proto__ as ordinary names', () => {
    const memory = new Memory();
    const positions = new ProcessedPositions({});
    memory.connected('all', []);
    const events = names.map((name) => wire({ id: `id-${name}`, session: name, seq: 1 }));
    for (const event of events) {
      expect(memory.judge(event).verdict).toBe('new');
      memory.taken(event);
      positions.processed(event);
    }
    for (const event of events) expect(memory.judge(event).verdict).toBe('redelivered');
    expect(memory.positions().map(({ session }) => session)).toEqual(names);
    expect(positions.list().map(({ session }) => session)).toEqual(names);
  });

  it('Memory distinguishes source and session, wherever one ends', () => {
    const memory = new Memory();
    memory.connected('live', []);
    memory.taken(wire({ source: 'a:b', id: 'c', session: 's', seq: 1 }));
    expect(memory.judge(wire({ source: 'a:', id: 'bc', session: 's', seq: 1 })).verdict).toBe(
      'new',
    );
  });
});

describe('random Events in any order', () => {
  it('Memory never throws, and never returns an Event twice while it knows the id', () => {
    const step = fc.record({
      seq: fc.nat({ max: 8 }),
      epoch: fc.nat({ max: 2 }),
      session: fc.constantFrom('a', 'b'),
      how: fc.constantFrom('receive', 'all', 'live', 'positions'),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const memory = new Memory();
        memory.connected('live', []);
        const given = new Set<string>();
        for (const { seq, epoch, session, how } of steps) {
          if (how === 'all' || how === 'live') memory.connected(how, []);
          else if (how === 'positions') memory.connected('positions', memory.resumePositions());
          else {
            const id = `${session}-${epoch}-${seq}`;
            const event = wire({ id, session, epoch, seq });
            const { verdict } = memory.judge(event);
            if (verdict === 'new') {
              expect(given.has(id)).toBe(false);
              given.add(id);
              memory.taken(event);
            }
          }
        }
      }),
      { numRuns: 200 },
    );
  });
});
