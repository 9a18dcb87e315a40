import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { SortedList } from '../src/sorted-list.js';

const byNumber = (a: number, b: number) => a - b;

function listOf(items: Iterable<number>): SortedList<number> {
  const list = new SortedList(byNumber);
  for (const item of items) list.add(item);
  return list;
}

function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, index) => from + index);
}

describe('a sorted list', () => {
  it('SortedList is in order across many chunks, whatever the order of adding', () => {
    const items = range(0, 2999);
    const shuffled = items.map((item) => (item * 1777) % 3000);
    for (const order of [items, [...items].reverse(), shuffled]) {
      const list = listOf(order);
      expect([...list]).toEqual(items);
      expect([list.size, list.first, list.last]).toEqual([3000, 0, 2999]);
    }
  });

  it('SortedList removes the first item and any other', () => {
    const list = listOf(range(0, 2000));
    expect([list.shift(), list.shift()]).toEqual([0, 1]);
    for (const item of [2, 1500, 2000, 600]) list.remove(item);
    list.remove(600);
    list.remove(5000);
    expect([list.size, list.first, list.last]).toEqual([1995, 3, 1999]);
    const empty = listOf([]);
    expect([
      empty.shift(),
      empty.first,
      empty.last,
      empty.size,
      empty.from(() => false).next().value,
    ]).toEqual([undefined, undefined, undefined, 0, undefined]);
  });

  it('SortedList finds a place and continues from there', () => {
    const list = listOf(range(0, 1500).map((item) => item * 2));
    expect([...list.from((item) => item < 1023)].slice(0, 2)).toEqual([1024, 1026]);
    expect(list.from((item) => item < 9999).next().value).toBeUndefined();
    expect([...list.from(() => false)]).toEqual([...list]);
  });

  it('SortedList behaves like a sorted array', () => {
    const action = fc.oneof(
      {
        weight: 6,
        arbitrary: fc.record({
          kind: fc.constant('add' as const),
          from: fc.nat(5000),
          count: fc.integer({ min: 1, max: 700 }),
          step: fc.constantFrom(-3, -1, 1, 2),
        }),
      },
      {
        weight: 2,
        arbitrary: fc.record({
          kind: fc.constant('shift' as const),
          count: fc.integer({ min: 1, max: 900 }),
        }),
      },
      {
        weight: 2,
        arbitrary: fc.record({
          kind: fc.constant('remove' as const),
          every: fc.integer({ min: 1, max: 40 }),
          backwards: fc.boolean(),
        }),
      },
      {
        weight: 1,
        arbitrary: fc.record({
          kind: fc.constant('seek' as const),
          to: fc.integer({ min: -10, max: 9000 }),
        }),
      },
    );
    fc.assert(
      fc.property(fc.array(action, { maxLength: 20, size: 'max' }), (actions) => {
        const list = new SortedList(byNumber);
        let plain: number[] = [];
        for (const each of actions) {
          if (each.kind === 'add') {
            for (let index = 0; index < each.count; index++) {
              const item = each.from + index * each.step;
              if (plain.includes(item)) continue;
              list.add(item);
              plain.push(item);
            }
            plain.sort(byNumber);
          } else if (each.kind === 'shift') {
            for (let index = 0; index < each.count; index++) {
              expect(list.shift()).toBe(plain.shift());
            }
          } else if (each.kind === 'remove') {
            const gone = plain.filter((_, index) => index % each.every === 0);
            for (const item of each.backwards ? gone.reverse() : gone) list.remove(item);
            plain = plain.filter((_, index) => index % each.every !== 0);
          } else {
            expect(list.from((item) => item < each.to).next().value).toBe(
              plain.find((item) => item >= each.to),
            );
          }
          expect([list.size, list.first, list.last]).toEqual([
            plain.length,
            plain[0],
            plain.at(-1),
          ]);
        }
        expect([...list]).toEqual(plain);
      }),
      { numRuns: 100, seed: 7 },
    );
  });
});
