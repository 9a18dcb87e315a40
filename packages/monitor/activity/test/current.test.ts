import { expect, it } from 'vitest';

import { isCurrent, type MarkedSession } from '../src/index.js';

const HOUR_MS = 3_600_000;
const SESSION = { since: 1000, lastAt: 1000, seenAt: 0, pinned: false };

it.each<[string, Partial<MarkedSession> & Pick<MarkedSession, 'state'>, number, boolean]>([
  ['a question stays current for days', { state: 'asks-you' }, 100, true],
  ['a pinned session stays current after its end', { state: 'ended', pinned: true }, 100, true],
  ['an ended session is not current', { state: 'ended' }, 0.1, false],
  ['an unseen result stays current through a night', { state: 'your-turn' }, 11, true],
  ['an unseen failure stays current through a night', { state: 'failed' }, 11, true],
  ['an unseen result of yesterday is not current', { state: 'your-turn' }, 13, false],
  ['a seen failure is current for an hour', { state: 'failed', seenAt: 2000 }, 0.9, true],
  ['a seen failure is not current later', { state: 'failed', seenAt: 2000 }, 1.1, false],
])('%s', (_title, given, hours, expected) => {
  expect(isCurrent({ ...SESSION, ...given }, hours * HOUR_MS)).toBe(expected);
});
