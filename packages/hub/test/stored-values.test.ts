import { expect, it } from 'vitest';

import { ANCHORED, SEQUENCED, UNANCHORED } from '../src/durable/rows.js';
import { cursorMark } from '../src/user-cursor.js';
import { EVERYTHING } from './support.js';

it("a user's mark never changes, since saved cursors start with it", () => {
  expect(cursorMark({ ...EVERYTHING, name: 'kim', loginExpiresAt: 0 })).toBe(
    'user.Jq54TRlKV2BGQ0:',
  );
});

it('the kinds of Event keep their numbers, since databases store them', () => {
  expect([SEQUENCED, ANCHORED, UNANCHORED]).toEqual([0, 1, 2]);
});
