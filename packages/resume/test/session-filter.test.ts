import { describe, expect, it } from 'vitest';

import { sessionFilter } from '../src/resume-plan.js';

describe('sessionFilter', () => {
  it('sessionFilter adds the sessions to the filter', () => {
    expect(sessionFilter({})).toEqual({ filter: undefined, sessions: undefined });
    expect(sessionFilter({ sessions: ['a', 'b'] })).toEqual({ filter: '{"session":["a","b"]}', sessions: new Set(['a', 'b']) });
    expect(sessionFilter({ filter: { type: 'run.*' }, sessions: ['a'] })).toEqual({ filter: '{"type":"run.*","session":["a"]}', sessions: new Set(['a']) });
  });

  it('sessionFilter keeps a string unchanged, and reads its sessions', () => {
    const text = '{ "session": "a", "acme": 12345678901234567890 }';
    expect(sessionFilter({ filter: text })).toEqual({ filter: text, sessions: new Set(['a']) });
  });

  it.each(['{"session":[]}', '{"session":[1,"a"]}', '{"session":{"gte":"a"}}', '{"type":"run.*"}', '{"__proto__":{"session":"a"}}', 'not JSON', 'null', '[]', '"a"'])(
    'sessionFilter finds no complete list of sessions in %s',
    (filter) => {
      expect(sessionFilter({ filter }).sessions).toBeUndefined();
    },
  );

  it('sessionFilter rejects invalid options', () => {
    expect(() => sessionFilter({ sessions: [] })).toThrow(RangeError);
    expect(() => sessionFilter({ filter: '{}', sessions: ['a'] })).toThrow(TypeError);
    expect(() => sessionFilter({ filter: { session: 'a' }, sessions: ['a'] })).toThrow(TypeError);
  });
});
