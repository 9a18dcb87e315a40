import { mkdir, realpath, symlink } from 'node:fs/promises';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { fakePlatform, needs, stubHome } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { folderNames, isInFolder, withTilde } from '../../src/folders/index.js';

const NFC = 'caf\u00e9';
const NFD = 'cafe\u0301';

it.each([
  ['linux', `/${NFD}/a`, `/${NFC}`, true],
  ['linux', '/Code/a', '/code', false],
  ['linux', '/code\\a', '/code', false],
  ['linux', '/codes', '/code', false],
  ['linux', '/code', '/', true],
  ['darwin', '/Users/me/Code/a', '/users/me/code', true],
  ['win32', 'c:\\Code\\a', 'C:/code', true],
  ['win32', 'C:\\code', 'C:\\', true],
  ['win32', 'D:\\code', 'C:\\code', false],
] as const)('on %s, %s is in %s: %s', (platform, path, folder, expected) => {
  fakePlatform(platform);
  expect(isInFolder(path, folder)).toBe(expected);
});

it.each([
  ['linux', `/home/${NFC}`, `/home/${NFD}/a/b`, '~/a/b'],
  ['linux', '/home/me/', '/home/me/a', '~/a'],
  ['linux', '/home/me', '/home/me', '~'],
  ['linux', '/', '/a', '~/a'],
  ['win32', 'C:\\Users\\Jo Ann', 'c:\\users\\Jo Ann\\a', '~\\a'],
] as const)('on %s with the home folder %s, %s is %s', (platform, home, path, expected) => {
  fakePlatform(platform);
  stubHome(home);
  expect(withTilde(path)).toBe(expected);
});

it('folderNames has a folder behind a link, with either form of accents, and with a tilde', async () => {
  needs('symbolic links');
  await using temporary = await tempDir();
  const home = await realpath(temporary.path);
  stubHome(home);
  await mkdir(join(home, NFC));
  await symlink(NFC, join(home, 'link'));

  const inHome = ['link', NFC, NFD].flatMap((name) => [`~/${name}/new`, `${home}/${name}/new`]);
  expect(folderNames('~/link/new')).toEqual(inHome);
});

it('folderNames has the form with a tilde if the home folder is behind a link', async () => {
  needs('symbolic links');
  await using root = await tempDir();
  await mkdir(root.file('disk'));
  await symlink('disk', root.file('home'));
  stubHome(root.file('home'));
  expect(folderNames(root.file('disk/shop'))).toContain('~/shop');
});
