import fc from 'fast-check';
import { expect, it } from 'vitest';

import { LinkedList, type ListNode } from '../src/linked-list.js';

it('behaves like a Set under any pushes, shifts and deletions', () => {
  const step = fc.oneof(fc.constantFrom('push', 'push', 'shift'), fc.nat(9));
  const property = fc.property(fc.array(step, { size: 'medium' }), (steps) => {
    const list = new LinkedList<number>();
    const model = new Set<number>();
    const nodes: ListNode<number>[] = [];
    for (const each of steps) {
      if (each === 'push') {
        model.add(nodes.length);
        nodes.push(list.push(nodes.length));
      } else if (each === 'shift') {
        const [oldest] = model;
        model.delete(oldest!);
        expect(list.shift()).toBe(oldest);
      } else if (each < nodes.length) {
        expect(list.delete(nodes[each]!)).toBe(model.delete(each));
      }
      expect([list.size, ...list]).toEqual([model.size, ...model]);
    }
  });
  fc.assert(property, { seed: 1 });
});

it('skips what a loop deletes, and goes on after it', () => {
  const list = new LinkedList<string>();
  const [a, b] = ['a', 'b', 'c'].map((item) => list.push(item));
  const seen = [];
  for (const item of list) {
    seen.push(item);
    list.delete(a!);
    list.delete(b!);
  }
  expect(seen).toEqual(['a', 'c']);
});

it('leaves a deleted node with no hold on its neighbors', () => {
  const list = new LinkedList<string>();
  const [, b] = ['a', 'b', 'c'].map((item) => list.push(item));
  list.delete(b!);
  expect(b).toMatchObject({ previous: undefined, next: undefined });
});
