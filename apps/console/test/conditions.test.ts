import { expect, it } from 'vitest';

import { apiQuery, commandOf } from '../src/find/conditions.js';
import { withQuery } from '../src/format.js';

it('commandOf returns an aep search command that finds the same', () => {
  expect(commandOf("?text=it's+slow&tool=Bash&outcome=failed&session=12&time=7d", 'f3a1')).toBe(
    "npx --no aep search 'it'\\''s' slow --tool Bash --outcome failed --session f3a1 --since 7d",
  );
  expect(commandOf('?text=-x+%22no+such+file%22&until=0', undefined)).toBe(
    "npx --no aep search --until 1970-01-01T00:00:00.000Z -- -x 'no such file'",
  );
});

it('apiQuery turns a time range into a time, and counts each call once if the query has no words', () => {
  expect(Object.fromEntries(apiQuery('?text=a&time=1d', 86_400_001))).toEqual({
    text: 'a',
    since: '1',
  });
  expect(apiQuery('?tool=Bash', 0).get('filter')).toContain('tool.requested');
});

it('commandOf does not let a link smuggle a second command into a terminal', () => {
  expect(commandOf('?text=a%03&time=1d;reboot&until=never', undefined)).toBe(
    "npx --no aep search 'a\\u0003' --since '1d;reboot'",
  );
});

it('withQuery changes one parameter of an address, and removes empty ones', () => {
  const address = '/find?text=a&tool=Bash';
  expect(withQuery(address, { tool: null, agent: 'codex' })).toBe('/find?text=a&agent=codex');
  expect(withQuery(address, { tool: '', text: null })).toBe('/find');
});
