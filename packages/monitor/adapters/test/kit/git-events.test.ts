import { expect, it } from 'vitest';

import { toRemoteName } from '../../src/kit/index.js';

it.each([
  'https://git.example/Acme/web.git',
  'https://kim:p@ss/word@git.example/acme/web/',
  'https://git.example/acme/web?token=secret',
  'git@git.example:acme/web.git',
  'ssh://git@git.example:2222/acme/web',
])('the remote %s has one name, without credentials', (url) => {
  expect(toRemoteName(url)).toBe('git.example/acme/web');
});

it.each([undefined, '/home/kim/web', '../web', 'C:\\web', 'file:///home/kim/web'])(
  'the local remote %s has no name',
  (url) => {
    expect(toRemoteName(url)).toBeUndefined();
  },
);
