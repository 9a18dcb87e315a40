import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { BoundedMap } from '../src/index.js';

const KEYS = ['a', 'b', 'c', 'd', 'e', '__proto__'];

describe('BoundedMap', () => {
  it('BoundedMap keeps the same entries as a plain map that deletes its oldest', () => {
    const action = fc.record({
      type: fc.constantFrom('set', 'set', 'touch', 'delete'),
      key: fc.constantFrom(...KEYS),
      size: fc.nat(5),
    });
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 6 }),
        fc.integer({ min: 5, max: 15 }),
        fc.array(action, { maxLength: 60 }),
        (maxEntries, maxSize, actions) => {
          const evicted: number[] = [];
          const map = new BoundedMap<number>(maxEntries, {
            maxSize,
            onEvict: (value) => evicted.push(value),
          });
          const model = new Map<string, { value: number; size: number }>();
          const dropped: number[] = [];
          const total = (): number => [...model.values()].reduce((sum, { size }) => sum + size, 0);
          actions.forEach(({ type, key, size }, value) => {
            const known = model.get(key);
            model.delete(key);
            if (type === 'set') {
              expect(map.set(key, value, size)).toBe(true);
              model.set(key, { value, size });
              for (const [oldest, entry] of model) {
                if (model.size <= maxEntries && total() <= maxSize) break;
                model.delete(oldest);
                dropped.push(entry.value);
              }
            } else if (type === 'touch') {
              expect(map.touch(key)).toBe(known?.value);
              if (known !== undefined) model.set(key, known);
            } else {
              expect(map.delete(key)).toBe(known !== undefined);
            }
            expect([...map.keys()]).toEqual([...model.keys()]);
            expect([...map.values()]).toEqual(Array.from(model.values(), (entry) => entry.value));
            expect([map.size, map.totalSize, map.evicted]).toEqual([
              model.size,
              total(),
              dropped.length,
            ]);
            for (const each of KEYS) {
              expect([map.get(each), map.has(each)]).toEqual([
                model.get(each)?.value,
                model.has(each),
              ]);
            }
          });
          expect(evicted).toEqual(dropped);
        },
      ),
    );
  });

  it('BoundedMap rejects a new key if the oldest entry may not be dropped, and still replaces known ones', () => {
    const map = new BoundedMap<boolean>(2, { canEvict: (value) => value });
    expect([map.set('a', false), map.set('b', true), map.set('c', true)]).toEqual([
      true,
      true,
      false,
    ]);
    expect([...map.keys()]).toEqual(['a', 'b']);
    expect([map.set('a', true), map.set('c', true)]).toEqual([true, true]);
    expect([...map.keys()]).toEqual(['a', 'c']);
  });

  it('BoundedMap rejects a value that is larger than the whole map, and drops nothing for it', () => {
    const map = new BoundedMap<number>(9, { maxSize: 10 });
    expect([map.set('a', 1, 4), map.set('b', 2, 11), map.size]).toEqual([true, false, 1]);
  });

  it('BoundedMap is empty after clear', () => {
    const map = new BoundedMap<number>(2);
    map.set('a', 1, 4);
    map.clear();
    expect([map.size, map.totalSize, [...map.keys()]]).toEqual([0, 0, []]);
    map.set('b', 1);
    expect([...map.keys()]).toEqual(['b']);
  });
});

it.each([
  ['a', 'bcd'],
  ['b', 'acd'],
  ['c', 'abd'],
  ['missing', 'bcd'],
])('after demoting %s, a full map keeps %s', (demoted, kept) => {
  const map = new BoundedMap<true>(3);
  for (const key of 'abc') map.set(key, true);
  map.demote(demoted);
  map.set('d', true);
  expect([...map.keys()].join('')).toBe(kept);
});
