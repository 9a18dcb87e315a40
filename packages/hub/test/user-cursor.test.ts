import { expect, it } from 'vitest';

import { cursorMark } from '../src/user-cursor.js';
import { EVERYTHING } from './support.js';

it("a user's mark never changes, since saved cursors start with it", () => {
  expect(cursorMark({ ...EVERYTHING, name: 'kim', loginExpiresAt: 0 })).toBe(
    'user.Jq54TRlKV2BGQ0:',
  );
});
