import { sessionKey } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { memoizeSessionKey } from '../../src/resume/session-key.js';

it('a memoized session key changes with the source, and with the session', () => {
  const keyOf = memoizeSessionKey();
  const sessions = [
    { source: 'a:', session: 's' },
    { source: 'a:', session: 's' },
    { source: 'b:', session: 's' },
    { source: 'b:', session: 't' },
  ];
  expect(sessions.map(({ source, session }) => keyOf(source, session))).toEqual(
    sessions.map(sessionKey),
  );
});
