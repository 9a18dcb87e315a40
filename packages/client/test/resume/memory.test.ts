import { buildWire, type EventOverrides } from '@aepkit/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { Memory } from '../../src/resume/memory.js';

const SOURCE = 'aep://test/agent/a1/session/s1';
const at = (seq: number, overrides: EventOverrides = {}) =>
  buildWire({ id: `e${(overrides.epoch as number | undefined) ?? 0}-${seq}`, seq, ...overrides });

/** Judges and handles Events like a client, and returns the verdicts. */
function take(memory: Memory, ...events: ReturnType<typeof at>[]): string[] {
  return events.map((event) => {
    const { verdict } = memory.judge(event);
    if (verdict === 'new' || verdict === 'replaces') memory.taken(event);
    return verdict;
  });
}

const fresh = (maxSeen = 1000, maxSessions = 1000) => {
  const memory = new Memory({ maxSeen, maxSessions });
  memory.connected('live', []);
  return memory;
};

describe('Memory', () => {
  it('Memory drops a duplicate of (source, id), but not an Event of another source with the same id [B-111]', () => {
    const memory = fresh();
    const other = buildWire({ id: 'e0-1', seq: 1, source: 'aep://test/agent/a2/session/s1' });
    expect(take(memory, at(1), at(1), other, at(1))).toEqual([
      'new',
      'redelivered',
      'new',
      'redelivered',
    ]);
  });

  it('Memory reports a copy with a higher capture as a replacement, but not one with a lower or equal capture', () => {
    const memory = fresh();
    const copies = ['metadata', 'none', undefined, 'full', 'redacted', 'full'].map((capture) =>
      at(1, { capture, data: undefined }),
    );
    expect(take(memory, ...copies)).toEqual([
      'new',
      'redelivered',
      'redelivered',
      'replaces',
      'redelivered',
      'redelivered',
    ]);
  });

  it('Memory treats an Event before the highest position as late backfill, and does not move the position [B-168, B-169]', () => {
    const memory = fresh();
    expect(take(memory, at(1), at(5), at(3))).toEqual(['new', 'new', 'new']);
    expect(memory.positions()).toEqual([{ source: SOURCE, session: 's1', epoch: 0, seq: 5 }]);
    expect(take(memory, at(0, { epoch: 1 }), at(7))).toEqual(['new', 'new']);
    expect(memory.positions()).toEqual([{ source: SOURCE, session: 's1', epoch: 1, seq: 0 }]);
  });

  describe('redeliveries and duplicates', () => {
    const command = buildWire({ id: 'c1', type: 'control.cancel', seq: undefined });
    const before = () => {
      const memory = fresh();
      take(memory, at(1), at(2), at(3), command);
      return memory;
    };

    it('Memory reports a redelivery in a replay of everything at the second copy, or after the end of the replay', () => {
      const memory = before();
      memory.connected('all', []);
      expect(take(memory, at(1), at(2), command)).toEqual(['duplicate', 'duplicate', 'duplicate']);
      expect(take(memory, at(1), command)).toEqual(['redelivered', 'redelivered']);
      expect(take(memory, at(3), at(4), at(3), at(2))).toEqual([
        'duplicate',
        'new',
        'redelivered',
        'redelivered',
      ]);
      memory.connected('all', []);
      expect(take(memory, at(5), at(1), at(4))).toEqual(['new', 'redelivered', 'redelivered']);
    });

    it('Memory reports a redelivery in a replay from positions for Events up to them, and for other sessions', () => {
      const memory = before();
      take(memory, at(1, { session: 's2', id: 'x' }));
      memory.connected('positions', [{ session: 's1', epoch: 0, seq: 2 }]);
      expect(take(memory, at(2), at(3), at(1, { session: 's2', id: 'x' }))).toEqual([
        'redelivered',
        'duplicate',
        'redelivered',
      ]);
      expect(take(memory, command, command, at(4), at(3))).toEqual([
        'duplicate',
        'redelivered',
        'new',
        'redelivered',
      ]);
    });

    it('Memory reports every duplicate as a redelivery if there is no replay', () => {
      const memory = before();
      memory.connected('live', []);
      expect(take(memory, at(3), command)).toEqual(['redelivered', 'redelivered']);
    });
  });

  it('Memory does not move a position for a duplicate', () => {
    const memory = fresh();
    take(memory, at(5), at(9));
    take(memory, at(5), at(9, { capture: 'full', data: undefined }));
    expect(memory.resumePositions()).toEqual([{ session: 's1', epoch: 0, seq: 9 }]);
  });

  it('Memory moves a position only after the Event was handled [B-166]', () => {
    const memory = fresh();
    memory.judge(at(5));
    expect(memory.positions()).toEqual([]);
  });

  it('Memory keeps two Events with one position and two ids', () => {
    expect(take(fresh(), at(1, { id: 'a' }), at(1, { id: 'b' }))).toEqual(['new', 'new']);
  });

  it('Memory resumes a session with several sources at their lowest position, latest session first', () => {
    const memory = fresh();
    take(
      memory,
      at(5),
      at(9, { source: 'x:', id: 'x' }),
      at(2, { session: 's2', id: 'y' }),
      at(7, { source: 'x:', id: 'z' }),
    );
    expect(memory.resumePositions()).toEqual([
      { session: 's1', epoch: 0, seq: 5 },
      { session: 's2', epoch: 0, seq: 2 },
    ]);
  });

  describe('a replay of all stored Events', () => {
    it('Memory drops known Events of a replay, and keeps unknown ones between them', () => {
      const memory = fresh();
      memory.connected('all', []);
      take(memory, at(1), at(2), at(4));
      memory.connected('all', []);
      expect(take(memory, at(1), at(2), at(3), at(4), at(5))).toEqual([
        'duplicate',
        'duplicate',
        'new',
        'duplicate',
        'new',
      ]);
    });

    it('Memory recognises a duplicate by its position if the id was forgotten', () => {
      const memory = fresh(2);
      memory.connected('all', []);
      take(memory, at(1), at(2), at(3), at(4));
      memory.connected('all', []);
      expect(take(memory, at(1), at(2), at(3), at(4), at(5))).toEqual([
        'duplicate',
        'duplicate',
        'duplicate',
        'duplicate',
        'new',
      ]);
    });

    it('Memory treats earlier Events after the end of a replay as backfill', () => {
      const memory = fresh(2);
      memory.connected('all', []);
      take(memory, at(1), at(3), at(4), at(5));
      memory.connected('all', []);
      expect(take(memory, at(5), at(2))).toEqual(['duplicate', 'new']);
      memory.connected('all', []);
      expect(take(memory, at(6), at(2, { id: 'another' }))).toEqual(['new', 'new']);
    });

    it('Memory drops Events that an earlier run has handled', () => {
      const memory = new Memory();
      memory.restore([{ source: SOURCE, session: 's1', epoch: 1, seq: 2 }]);
      memory.connected('all', []);
      const next = [
        at(9),
        at(2, { epoch: 1 }),
        at(3, { epoch: 1 }),
        at(0, { epoch: 2 }),
        at(1, { session: 's2', id: 'q' }),
      ];
      expect(take(memory, ...next)).toEqual(['duplicate', 'duplicate', 'new', 'new', 'new']);
    });

    it('Memory drops Events from before a live start, but not those of new sessions', () => {
      const memory = new Memory();
      memory.startAfter([]);
      memory.connected('live', []);
      take(memory, at(5), at(4), at(6));
      memory.connected('all', []);
      expect(take(memory, at(3), at(4), at(6), at(7), at(0, { session: 's2', id: 'q' }))).toEqual([
        'duplicate',
        'duplicate',
        'duplicate',
        'new',
        'new',
      ]);
    });

    it('Memory drops Events up to the positions of the caller, also in later replays', () => {
      const memory = new Memory();
      memory.startAfter([{ session: 's1', epoch: 0, seq: 5 }]);
      memory.connected('all', []);
      expect(take(memory, at(5), at(6))).toEqual(['duplicate', 'new']);
      memory.connected('all', []);
      expect(take(memory, at(4), at(5), at(6), at(7))).toEqual([
        'duplicate',
        'duplicate',
        'duplicate',
        'new',
      ]);
    });

    it('Memory keeps ids of Events without a position separately, so that other Events do not evict them', () => {
      const memory = fresh(2);
      const command = buildWire({ type: 'control.cancel', id: 'c', seq: undefined });
      memory.connected('all', []);
      take(memory, command, at(1), at(2), at(3), at(4));
      memory.connected('all', []);
      expect(take(memory, command)).toEqual(['duplicate']);
    });

    it('Memory reports a gap if a replay has neither the last Event nor the next one', () => {
      const cases: [number[], boolean][] = [
        [[5, 6, 8], false],
        [[4, 8], false],
        [[6, 8], false],
        [[7], true],
        [[8, 9], true],
      ];
      for (const [held, hole] of cases) {
        const memory = fresh();
        take(memory, at(4), at(5));
        memory.connected('all', []);
        const missing = held
          .map((seq) => memory.judge(at(seq)).missing)
          .filter((found) => found !== undefined);
        expect(missing, held.join()).toEqual(
          hole
            ? [
                {
                  source: SOURCE,
                  session: 's1',
                  after: { epoch: 0, seq: 5 },
                  earliest: { epoch: 0, seq: held[0] },
                },
              ]
            : [],
        );
      }
    });

    it('Memory reports a gap before a later epoch', () => {
      const memory = fresh();
      take(memory, at(5));
      memory.connected('all', []);
      expect(memory.judge(at(6, { epoch: 1 })).missing).toMatchObject({
        after: { epoch: 0, seq: 5 },
        earliest: { epoch: 1, seq: 6 },
      });
    });
  });

  it('Memory reports no gap in a replay from positions, because the endpoint does', () => {
    const memory = fresh();
    take(memory, at(5));
    memory.connected('live', []);
    expect(memory.judge(at(8)).missing).toBeUndefined();
  });

  it('Memory keeps as many ids and sessions as its options allow', () => {
    const memory = fresh(3, 2);
    take(
      memory,
      at(1, { session: 'a', id: '1' }),
      at(1, { session: 'b', id: '2' }),
      at(2, { session: 'a', id: '3' }),
      at(1, { session: 'c', id: '4' }),
    );
    expect(memory.positions().map(({ session }) => session)).toEqual(['a', 'c']);
    expect(
      take(memory, at(1, { session: 'a', id: '1' }), at(1, { session: 'b', id: '2' })),
    ).toEqual(['new', 'new']);
  });

  it('Memory keeps the higher capture of two copies', () => {
    const memory = fresh();
    const copy = (capture: string) => at(1, { capture, data: undefined });
    memory.taken(copy('full'));
    memory.taken(copy('none'));
    expect(memory.judge(copy('redacted')).verdict).toBe('redelivered');
  });

  it('Memory returns the last position of each session, with its source', () => {
    const memory = fresh();
    take(memory, at(1), at(2));
    expect(memory.positions()).toEqual([{ source: SOURCE, session: 's1', epoch: 0, seq: 2 }]);
  });

  describe('against a model of an endpoint with a client that reconnects', () => {
    type Wire = ReturnType<typeof at>;
    interface Step {
      readonly do: 'emit' | 'backfill' | 'leave' | 'return';
      readonly session: number;
      readonly skip: number;
    }
    interface Held {
      events: Wire[];
      evicted: number;
    }
    const step: fc.Arbitrary<Step> = fc.oneof(
      {
        weight: 6,
        arbitrary: fc.record({
          do: fc.constant('emit' as const),
          session: fc.nat({ max: 2 }),
          skip: fc.nat({ max: 2 }),
        }),
      },
      {
        weight: 2,
        arbitrary: fc.record({
          do: fc.constant('backfill' as const),
          session: fc.nat({ max: 2 }),
          skip: fc.nat({ max: 5 }),
        }),
      },
      {
        weight: 2,
        arbitrary: fc.record({
          do: fc.constant('leave' as const),
          session: fc.constant(0),
          skip: fc.constant(0),
        }),
      },
      {
        weight: 2,
        arbitrary: fc.record({
          do: fc.constant('return' as const),
          session: fc.constant(0),
          skip: fc.constant(0),
        }),
      },
    );

    /** Runs steps. `sent` has every Event, with whether the buffer stored it. */
    function play(steps: readonly Step[], buffer: number, maxSeen: number) {
      const memory = new Memory({ maxSeen, maxSessions: 100 });
      const held = new Map<string, Held>();
      const sent: { event: Wire; admitted: boolean }[] = [];
      const given: string[] = [];
      const gaps: { session: string; after: number; earliest: number }[] = [];
      let connected = true;
      memory.connected('all', []);
      const receive = (event: Wire): void => {
        const { verdict, missing } = memory.judge(event);
        if (missing !== undefined) {
          gaps.push({
            session: missing.session,
            after: missing.after.seq,
            earliest: missing.earliest.seq,
          });
        }
        if (verdict === 'duplicate') return;
        given.push(event.event.id);
        memory.taken(event);
      };
      const emit = (session: string, seq: number): void => {
        const place = held.get(session) ?? { events: [], evicted: -1 };
        held.set(session, place);
        const event = at(seq, { session, id: `${session}-${seq}`, source: `s:${session}` });
        const admitted = seq > place.evicted;
        sent.push({ event, admitted });
        if (admitted) {
          place.events = [...place.events, event].toSorted((a, b) => a.event.seq! - b.event.seq!);
          while (place.events.length > buffer) place.evicted = place.events.shift()!.event.seq!;
        }
        if (connected) receive(event);
      };
      const next = new Map<string, number>();
      const skipped = new Map<string, number[]>();
      for (const { do: what, session: index, skip } of [
        ...steps,
        { do: 'leave' as const, session: 0, skip: 0 },
        { do: 'return' as const, session: 0, skip: 0 },
      ]) {
        const session = `s${index}`;
        if (what === 'leave') connected = false;
        else if (what === 'return') {
          if (connected) continue;
          connected = true;
          memory.connected('all', []);
          for (const { events } of held.values()) for (const event of events) receive(event);
        } else if (what === 'emit') {
          const seq = (next.get(session) ?? 0) + skip;
          for (let hole = seq - skip; hole < seq; hole += 1) {
            skipped.set(session, [...(skipped.get(session) ?? []), hole]);
          }
          next.set(session, seq + 1);
          emit(session, seq);
        } else {
          const holes = skipped.get(session) ?? [];
          const [seq] = holes.splice(skip % Math.max(1, holes.length), 1);
          if (seq !== undefined) emit(session, seq);
        }
      }
      return { sent, given, gaps };
    }

    const lost = ({ sent, given, gaps }: ReturnType<typeof play>): string[] =>
      sent
        .filter(({ event, admitted }) => admitted && !given.includes(event.event.id))
        .filter(
          ({ event }) =>
            !gaps.some(
              ({ session, after, earliest }) =>
                session === event.event.session &&
                after < event.event.seq! &&
                event.event.seq! < earliest,
            ),
        )
        .map(({ event }) => event.event.id);

    it('Memory delivers every Event once, or reports a gap if it was evicted', () => {
      fc.assert(
        fc.property(
          fc.array(step, { maxLength: 60 }),
          fc.integer({ min: 1, max: 8 }),
          (steps, buffer) => {
            const played = play(steps, buffer, 1_000);
            expect(new Set(played.given).size).toBe(played.given.length);
            // Late backfill that was evicted before it was sent is before the position of the
            // consumer.
            const late = new Set<string>();
            const highest = new Map<string, number>();
            for (const { event } of played.sent.map(({ event: wire }) => wire)) {
              const { id, seq = 0, session = '' } = event;
              if (seq < (highest.get(session) ?? 0)) late.add(id);
              highest.set(session, Math.max(seq, highest.get(session) ?? 0));
            }
            const first = new Map<string, number>();
            for (const id of played.given) {
              const [session, seq] = id.split('-') as [string, string];
              if (!first.has(session)) first.set(session, Number(seq));
            }
            // A session that the consumer has never seen gets no gap marker for evicted Events
            // (AEP-0003 §5).
            const unseen = (id: string): boolean =>
              Number(id.split('-')[1]) < (first.get(id.split('-')[0]!) ?? Infinity);
            expect(lost(played).filter((id) => !late.has(id) && !unseen(id))).toEqual([]);
          },
        ),
        { numRuns: 300 },
      );
    });

    it('Memory delivers no Event twice, however small its limits are', () => {
      fc.assert(
        fc.property(
          fc.array(step, { maxLength: 60 }),
          fc.integer({ min: 1, max: 8 }),
          fc.integer({ min: 1, max: 5 }),
          (steps, buffer, maxSeen) => {
            const { given } = play(steps, buffer, maxSeen);
            expect(new Set(given).size).toBe(given.length);
          },
        ),
        { numRuns: 300 },
      );
    });
  });
});
