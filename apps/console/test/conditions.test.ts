import { expect, it } from 'vitest';

import { toApiQuery, toCommand } from '../src/find/conditions.js';
import { withQuery } from '../src/format.js';

it('toCommand returns an aep search command that finds the same', () => {
  expect(toCommand("?text=it's+slow&tool=Bash&outcome=failed&session=12&time=7d", 'f3a1')).toBe(
    "aep search 'it'\\''s' slow --tool Bash --outcome failed --session f3a1 --since 7d",
  );
  expect(toCommand('?text=-x+%22no+such+file%22&until=0', undefined)).toBe(
    "aep search --until 1970-01-01T00:00:00.000Z -- -x 'no such file'",
  );
});

it('toApiQuery turns a time range into a time, and counts each call once if the query has no words', () => {
  expect(toApiQuery('?text=a&time=1d&session=3', 86_400_001)).toEqual({
    text: 'a',
    since: 1,
    sessionId: 3,
    folder: [],
  });
  expect(toApiQuery('?tool=Bash', 0).filter).toContain('tool.requested');
});

it('toCommand does not let a link smuggle a second command into a terminal', () => {
  expect(toCommand('?text=a%03&time=1d;reboot&until=never', undefined)).toBe(
    "aep search 'a\\u0003' --since '1d;reboot'",
  );
});

it('withQuery changes one parameter of an address, and removes empty ones', () => {
  const address = '/find?text=a&tool=Bash';
  expect(withQuery(address, { tool: null, agent: 'codex' })).toBe('/find?text=a&agent=codex');
  expect(withQuery(address, { tool: '', text: null })).toBe('/find');
});
