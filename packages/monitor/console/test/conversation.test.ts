import type { ConversationItem } from '@aepkit/model/api';
import { expect, it } from 'vitest';

import { append, MAX_ITEMS, prepend, type Slice } from '../src/views/session/conversation/items.js';

function part(from: number, ids: Iterable<string>): Slice {
  const toItem = (id: string): ConversationItem => ({
    kind: 'text',
    id,
    time: 0,
    turn: 1,
    text: id,
    chars: id.length,
  });
  return { from, items: Array.from(ids, toItem) };
}

it('append takes a late message and drops a call that has joined a fold', () => {
  const known = part(5, 'abcd');
  const joined = append(known, part(6, 'bxce'));
  expect(joined).toEqual(part(5, 'abxce'));
  expect(joined.items[1]).toBe(known.items[1]);
});

it('append and prepend show no item twice if the indexes have shifted', () => {
  expect(append(part(5, 'abcd'), part(7, 'bcde'))).toEqual(part(6, 'abcde'));
  expect(append(part(5, 'abcd'), part(7, 'xcd'))).toEqual(part(5, 'abxcd'));
  expect(prepend(part(5, 'cde'), part(2, 'abc'))).toEqual(part(2, 'abcde'));
});

it('append and prepend drop the items that are farthest from the new ones', () => {
  const ids = Array.from({ length: MAX_ITEMS }, (_, index) => `m${index}`);
  expect(append(part(1, ids), part(MAX_ITEMS + 1, 'z'))).toEqual(part(2, [...ids.slice(1), 'z']));
  expect(prepend(part(1, ids), part(0, 'a'))).toEqual(part(0, ['a', ...ids.slice(0, -1)]));
});

it('folded steps do not push other items out, however many there are', () => {
  const fold = { id: 'f0', steps: 2 * MAX_ITEMS };
  const ids = Array.from({ length: fold.steps }, (_, index) => `f${index}`);
  const folded = part(0, ids).items.map((item) => ({ ...item, fold }));
  const joined = prepend(part(fold.steps, ['last']), { from: 0, items: folded });
  expect(joined.items.at(-1)?.id).toBe('last');
});
