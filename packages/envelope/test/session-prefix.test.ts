import { expect, it } from 'vitest';

import { hasSessionPrefix, normalizePrefix } from '../src/session-prefix.js';

const SESSIONS = ['kim', 'kim/', 'kim/1', 'kim//1', 'kimberly', '/kim', undefined];

it.each([
  ['kim', ['kim', 'kim/', 'kim/1', 'kim//1']],
  ['kim/', ['kim', 'kim/', 'kim/1', 'kim//1']],
  ['kim//', ['kim/', 'kim//1']],
  ['/', ['/kim']],
])('the prefix %s covers %j, however often it is normalized', (prefix, expected) => {
  const normalized = normalizePrefix(prefix);
  for (const spelling of [prefix, normalized, normalizePrefix(normalized)]) {
    expect(SESSIONS.filter((session) => hasSessionPrefix(session, [spelling]))).toEqual(expected);
  }
});
