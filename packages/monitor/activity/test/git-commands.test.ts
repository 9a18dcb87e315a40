import { expect, it } from 'vitest';

import { findGitActions, stateAfterEdit } from '../src/index.js';

const TRACKED = ['staged', 'unstaged'];

it.each(['git add -n .', 'git restore', 'git checkout -b fix', 'git stash pop', 'hg commit -a'])(
  '%s takes no changes',
  (command) => {
    expect(findGitActions({ command }, '/shop')).toEqual([]);
  },
);

it.each([
  ['git reset --hard', TRACKED, []],
  ['git reset --merge', ['staged'], []],
  ['git checkout -- a.ts', ['unstaged'], ['/shop/a.ts']],
  ['git checkout main -- a.ts', TRACKED, ['/shop/a.ts']],
  ['git checkout a.ts b.ts', TRACKED, ['/shop/a.ts', '/shop/b.ts']],
])('%s discards %j changes in %j', (command, takes, paths) => {
  expect(findGitActions({ command }, '/shop')).toMatchObject([{ effect: 'discard', takes, paths }]);
});

it.each([
  ['nothing to commit, working tree clean', true],
  ['modified: a.ts', false],
])('git status with the output "%s" settles the files: %s', (result, settles) => {
  expect(findGitActions({ command: 'git status' }, '/shop', { result }).length > 0).toBe(settles);
});

it.each([
  ['modified', 'untracked'],
  ['deleted', 'settled'],
] as const)('an untracked file that is %s becomes %s', (change, state) => {
  expect(stateAfterEdit(change, 'untracked')).toBe(state);
});
