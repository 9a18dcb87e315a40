import { describe, expect, it } from 'vitest';

import { namedSessions } from '../../src/resume/resume-plan.js';

describe('namedSessions', () => {
  it('namedSessions reads the sessions of an object and of a string', () => {
    expect(namedSessions({ type: 'run.*', session: ['a', 'b'] })).toEqual(new Set(['a', 'b']));
    expect(namedSessions('{ "session": "a", "acme": 12345678901234567890 }')).toEqual(
      new Set(['a']),
    );
  });

  it.each([
    undefined,
    '{"session":[]}',
    '{"session":[1,"a"]}',
    '{"session":{"gte":"a"}}',
    '{"type":"run.*"}',
    '{"__proto__":{"session":"a"}}',
    'not JSON',
    'null',
    '[]',
    '"a"',
  ])('namedSessions finds no complete list of sessions in %s', (filter) => {
    expect(namedSessions(filter)).toBeUndefined();
  });
});
