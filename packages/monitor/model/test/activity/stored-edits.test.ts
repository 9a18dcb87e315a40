import type { JsonValue } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { OMITTED_FILE, toStoredResult, withoutEditText } from '../../src/activity/stored-edits.js';

it.each<[string, JsonValue]>([
  ['Grep', { path: '.env', pattern: 'PORT' }],
  ['upload', { path: 'a.ts', content: 'text' }],
])("the input of %s is stored whole, since it isn't an edit", (tool, input) => {
  expect(withoutEditText(tool, input)).toEqual(input);
});

it('a patch is stored without its lines', () => {
  const headings = '*** Begin Patch\n*** Add File: a.ts';
  expect(withoutEditText('apply_patch', `${headings}\n+secret`)).toBe(headings);
});

it.each([
  ['a.ts', 'No match'],
  ['.env', OMITTED_FILE],
])('a failed edit of %s is stored as "%s", without a diff', (path, stored) => {
  const input = { path, old_string: 'a', new_string: 'b' };
  expect(toStoredResult('Edit', { input, result: 'No match', hasFailed: true })).toBe(stored);
});

it('the result of a command that reports no changes is stored as it is', () => {
  const result = { stdout: 'a.ts' };
  expect(toStoredResult('Bash', { input: { command: 'ls' }, result, hasFailed: false })).toEqual(
    result,
  );
});
