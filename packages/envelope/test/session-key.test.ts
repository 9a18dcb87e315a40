import { describe, expect, it } from 'vitest';

import { sessionKey } from '../src/index.js';

describe('sessionKey', () => {
  it('sessionKey differs for two sources with the same session name', () => {
    expect(sessionKey({ source: 'aep://a', session: 's' })).not.toBe(
      sessionKey({ source: 'aep://b', session: 's' }),
    );
    expect(sessionKey({ source: 'aep://a', session: 's' })).toBe(
      sessionKey({ source: 'aep://a', session: 's' }),
    );
  });

  it.each(['', ':', '/', '|', ' ', '\n', '\u0000'])(
    'sessionKey differs for two pairs that are equal when joined with %j',
    (separator) => {
      expect(sessionKey({ source: `a${separator}b`, session: 'c' })).not.toBe(
        sessionKey({ source: 'a', session: `b${separator}c` }),
      );
    },
  );
});
