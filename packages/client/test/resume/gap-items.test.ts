import { expect, it } from 'vitest';

import { exhaustedItems } from '../../src/resume/items.js';

const at = (seq: number, session = 's') => ({ session, epoch: 0, seq });

it.each([
  [at(2), 2],
  [at(2, 'other'), 0],
  [at(7), 0],
  [undefined, 0],
])('after the Event at %j, a gap up to 5 begins after %i', (last, seq) => {
  expect(exhaustedItems(at(5), [at(0)], last)[1].after).toEqual({ epoch: 0, seq });
});
