import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { compileValue as compileFilter } from '../src/compile-filter.js';
import { FilterIndex, type IndexEntry } from '../src/index.js';
import { eventArbitrary, filterArbitrary } from './arbitraries.js';
import { event } from './event.js';

const EMPTY = { entries: 0, buckets: 0, unindexed: 0 };

function indexOf(filters: readonly Record<string, unknown>[]): {
  index: FilterIndex<number>;
  entries: IndexEntry<number>[];
} {
  const index = new FilterIndex<number>();
  return { index, entries: filters.map((filter, i) => index.add(compileFilter(filter), i)) };
}

describe('FilterIndex', () => {
  it('FilterIndex gives the same results as testing every filter, while filters are added and deleted', () => {
    const step = fc.oneof(
      { weight: 3, arbitrary: filterArbitrary.map((filter) => ({ type: 'add' as const, filter })) },
      { weight: 1, arbitrary: fc.nat().map((nth) => ({ type: 'delete' as const, nth })) },
      { weight: 2, arbitrary: eventArbitrary.map((given) => ({ type: 'event' as const, given })) },
    );
    fc.assert(
      fc.property(fc.array(step, { minLength: 10, maxLength: 120 }), (steps) => {
        const index = new FilterIndex<number>();
        const live: IndexEntry<number>[] = [];
        let next = 0;
        for (const now of steps) {
          if (now.type === 'add') live.push(index.add(compileFilter(now.filter), next++));
          else if (now.type === 'delete') {
            const [entry] = live.splice(now.nth % Math.max(1, live.length), 1);
            if (entry !== undefined) expect(index.delete(entry)).toBe(true);
          } else {
            const scanned = live
              .filter((entry) => entry.filter.matches(now.given))
              .map((entry) => entry.value);
            expect(index.match(now.given).sort((a, b) => a - b)).toEqual(scanned);
          }
          expect(index.size).toBe(live.length);
        }
        for (const entry of live) index.delete(entry);
        expect(index.stats()).toEqual(EMPTY);
      }),
      { numRuns: 300 },
    );
  });

  it('FilterIndex returns an entry once, even if several of its buckets match', () => {
    const { index } = indexOf([{ type: ['run.*', 'run.step.*', 'run.step.started'] }]);
    expect(index.stats()).toEqual({ entries: 1, buckets: 3, unindexed: 0 });
    expect(index.match(event({ type: 'run.step.started' }))).toEqual([0]);
    expect(index.match(event({ type: 'run.step.started' }))).toEqual([0]);
  });

  it('FilterIndex returns both of two equal entries', () => {
    const index = new FilterIndex<string>();
    const filter = compileFilter({ agent: 'a' });
    const first = index.add(filter, 'x');
    index.add(filter, 'x');
    expect(index.match(event())).toEqual(['x', 'x']);
    index.delete(first);
    expect(index.match(event())).toEqual(['x']);
  });

  it('FilterIndex is empty after its last entry was deleted', () => {
    const { index, entries } = indexOf([
      {},
      { session: ['s1', 's2'] },
      { type: 'run.*' },
      { type: ['run.*', 'x.acme.*', 'tool.denied'] },
      { acmeregion: ['eu', 'us'] },
      { severity: { gte: 'error' } },
      { epoch: 0, capture: 'full' },
      { severity: { gte: 'error', lte: 'info' } },
    ]);
    expect(index.stats()).toMatchObject({ entries: 8, unindexed: 1 });
    for (const entry of entries) expect(index.delete(entry)).toBe(true);
    expect(index.stats()).toEqual(EMPTY);
    expect(
      index.match(
        event({ session: 's1', type: 'run.started', acmeregion: 'eu', severity: 'error' }),
      ),
    ).toEqual([]);
  });

  it('FilterIndex deletes only its own entries, and each only once', () => {
    const { index, entries } = indexOf([{ agent: 'a' }]);
    const other = new FilterIndex<number>();
    const [entry] = entries as [IndexEntry<number>];
    expect(other.delete(entry)).toBe(false);
    expect(other.delete({ filter: entry.filter, value: 0 })).toBe(false);
    expect(index.delete(entry)).toBe(true);
    expect(index.delete(entry)).toBe(false);
    expect(index.size).toBe(0);
  });

  it('FilterIndex rejects a filter that was not created by this package', () => {
    const index = new FilterIndex<number>();
    const forged = { ...compileFilter({}), matches: () => true };
    expect(() => index.add(forged, 1)).toThrow(TypeError);
    expect(index.size).toBe(0);
  });

  it('FilterIndex uses the defaults of severity, capture and epoch [B-134, B-135, B-136]', () => {
    const { index } = indexOf([
      { severity: 'info' },
      { severity: { gte: 'notice' } },
      { capture: 'metadata' },
      { epoch: 0 },
      { epoch: '0' },
    ]);
    expect(index.match(event()).sort()).toEqual([0, 2, 3]);
    expect(index.match(event({ severity: 'error', capture: 'full', epoch: 1 }))).toEqual([1]);
  });

  it('FilterIndex distinguishes values of different types [B-121, B-223]', () => {
    const { index } = indexOf([
      { acmev: 1 },
      { acmev: '1' },
      { acmev: true },
      { acmev: 'true' },
      { acmev: 2n ** 60n },
      { acmev: (2n ** 60n).toString() },
      { acmev: 2n ** 60n + 1n },
    ]);
    const given = [1, '1', true, 'true', 2n ** 60n, (2n ** 60n).toString(), 2n ** 60n + 1n];
    expect(given.map((acmev) => index.match(event({ acmev })))).toEqual(given.map((_, i) => [i]));
    expect(index.match(event({ acmev: 2 ** 60 }))).toEqual([4]);
  });

  it('FilterIndex spreads filters with the same value over their other predicates', () => {
    const crowd = Array.from({ length: 1000 }, (_, i) => ({
      session: 's1',
      subject: `subject-${i}`,
    }));
    const { index } = indexOf(crowd);
    expect(index.stats().buckets).toBeGreaterThan(900);
    expect(index.match(event({ subject: 'subject-7' }))).toEqual([7]);
  });

  it('FilterIndex tests few of many filters that share all of their values', () => {
    const grid = Array.from({ length: 1000 }, (_, i) => ({
      acmea: [i % 10, 10],
      acmeb: Math.floor(i / 10) % 10,
      acmec: Math.floor(i / 100),
    }));
    const { index, entries } = indexOf(grid);
    let reads = 0;
    const given = new Proxy(event({ acmea: 3, acmeb: 2, acmec: 1 }), {
      get(target, name): unknown {
        reads += 1;
        return Reflect.get(target, name);
      },
    });
    expect(index.match(given)).toEqual([123]);
    expect(reads).toBeLessThan(60);
    expect(index.match(event({ acmea: 10, acmeb: 9, acmec: 9 }))).toHaveLength(10);
    for (const entry of entries) index.delete(entry);
    expect(index.stats()).toEqual(EMPTY);
  });

  it("FilterIndex doesn't multiply long lists", () => {
    const list = Array.from({ length: 50 }, (_, i) => i);
    const { index } = indexOf(Array.from({ length: 30 }, () => ({ acmea: list, acmeb: list })));
    expect(index.stats().buckets).toBeLessThanOrEqual(100);
    expect(index.match(event({ acmea: 1, acmeb: 2 }))).toHaveLength(30);
  });

  it('FilterIndex finds filters for extension attributes with many names, and on Events with many members', () => {
    const names = Array.from({ length: 50 }, (_, i) => `acme${i}`);
    const { index } = indexOf(names.map((name) => ({ [name]: 1 })));
    expect(index.match(event({ acme7: 1, acme9: 2 }))).toEqual([7]);
    const many = Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`acme${i}`, 1]));
    expect(index.match(event(many))).toHaveLength(50);
  });
});
