import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { type AepEvent, comparePositions, sessionView } from '../src/index.js';

const at = (second: number): string => `2026-01-01T00:00:${String(second).padStart(2, '0')}Z`;
const base = {
  aep: '0.1',
  type: 'tool.completed',
  source: 'aep://h/agent/a/session/s',
  agent: 'a',
  session: 's',
} as const;
const own = (id: string, seq: number, more: Partial<AepEvent> = {}): AepEvent => ({
  ...base,
  id,
  seq,
  time: at(seq),
  ...more,
});
const command = (id: string, second: number, more: Partial<AepEvent> = {}): AepEvent => ({
  ...base,
  type: 'control.cancel',
  source: 'aep://h/agent/boss',
  agent: 'boss',
  id,
  time: at(second),
  ...more,
});
const ids = (events: readonly AepEvent[]): string =>
  sessionView(events)
    .map(({ id }) => id)
    .join(' ');

describe('sessionView', () => {
  it('sessionView sorts by epoch and seq, never by time or arrival [E-078, E-079, E-073]', () => {
    expect(
      ids([own('c', 0, { epoch: 1, time: at(0) }), own('b', 9), own('a', 2, { time: at(59) })]),
    ).toBe('a b c');
  });

  it('sessionView keeps the first of several duplicates, and equal ids of other sources [E-077]', () => {
    const first = own('a', 1);
    expect(
      sessionView([first, { ...first, seq: 5 }, { ...first, source: 'aep://h/agent/b' }]),
    ).toHaveLength(2);
    expect(sessionView([first, { ...first, seq: 5 }])).toEqual([first]);
  });

  it('sessionView keeps two Events at one position, in the order of arrival', () => {
    expect(ids([own('b', 1), own('a', 1), own('c', 0)])).toBe('c b a');
  });

  it('sessionView places an Event without a position by its time, after its cause and before its effects [E-042]', () => {
    expect(ids([own('a', 1), own('b', 3), command('x', 2)])).toBe('a x b');
    expect(ids([own('a', 1), own('b', 3), own('c', 5), command('x', 0, { cause: 'b' })])).toBe(
      'a b x c',
    );
    expect(ids([own('a', 1), own('b', 3, { cause: 'x' }), own('c', 5), command('x', 59)])).toBe(
      'a x b c',
    );
    expect(ids([command('y', 2), command('x', 2), own('a', 1), own('b', 3)])).toBe('a y x b');
    expect(
      ids([
        command('y', 0, { cause: 'x' }),
        command('x', 4),
        own('a', 1),
        own('b', 3),
        own('c', 5),
      ]),
    ).toBe('a b x y c');
  });

  it('sessionView places an Event before the effects of its effects, whatever its time [E-042]', () => {
    const chain = [
      command('x', 9),
      command('y', 9, { cause: 'x' }),
      command('z', 0, { cause: 'y' }),
    ];
    expect(ids([own('a', 1), own('b', 3, { cause: 'z' }), own('c', 5), ...chain])).toBe(
      'a x y z b c',
    );
  });

  it('sessionView loses nothing and puts causes first for any order of arrival [E-042]', () => {
    const events = fc.array(
      fc.record({
        foreign: fc.boolean(),
        seq: fc.nat(20),
        epoch: fc.nat(2),
        second: fc.nat(59),
        cause: fc.option(fc.nat(15), { nil: undefined }),
      }),
      { maxLength: 16 },
    );
    fc.assert(
      fc.property(events, (drafts) => {
        // A cause is always an earlier Event, so there are no loops.
        const made = drafts.map(({ foreign, seq, epoch, second, cause }, n): AepEvent => {
          const more = {
            time: at(second),
            ...(cause === undefined || cause >= n ? {} : { cause: `e${cause}` }),
          };
          return foreign ? command(`e${n}`, second, more) : own(`e${n}`, seq, { ...more, epoch });
        });
        const view = sessionView(made);
        expect([...view].sort((a, b) => a.id.localeCompare(b.id))).toEqual(
          [...made].sort((a, b) => a.id.localeCompare(b.id)),
        );
        const sequenced = view
          .filter(({ seq }) => seq !== undefined)
          .map(({ epoch = 0, seq = 0 }) => ({ epoch, seq }));
        for (const [n, position] of sequenced.entries()) {
          if (n > 0) expect(comparePositions(sequenced[n - 1]!, position)).toBeLessThanOrEqual(0);
        }
        for (const [place, event] of view.entries()) {
          if (event.seq === undefined && event.cause !== undefined) {
            expect(view.findIndex(({ id }) => id === event.cause)).toBeLessThan(place);
          }
        }
      }),
    );
  });

  it('sessionView ends even if causes form a loop', () => {
    expect(
      sessionView([
        command('x', 1, { cause: 'y' }),
        command('y', 2, { cause: 'x' }),
        command('z', 3, { cause: 'z' }),
      ]),
    ).toHaveLength(3);
  });
});

it('sessionView places an effect after the later of two commands that share the id of its cause', () => {
  const commands = [
    command('x', 0),
    command('x', 4, { source: 'aep://h/agent/other' }),
    command('y', 2, { cause: 'x' }),
  ];
  expect(ids([own('a', 1), own('b', 3), ...commands])).toBe('x a b x y');
});
