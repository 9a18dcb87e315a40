import { existsSync } from 'node:fs';
import { readFile, readlink, symlink, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { removeProfileLines } from '../../src/installation/shell-profile.js';

needs('sh');

const LINE = 'export PATH="$PATH:$HOME/.local/bin" # added by aepkit\n';

it('deletes a profile that ends up empty, but keeps a symlink and empties its target', async () => {
  const home = await tempDir();
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await home.remove();
  });
  for (const name of ['HOME', 'ZDOTDIR', 'XDG_CONFIG_HOME']) vi.stubEnv(name, home.path);
  await writeFile(home.file('.profile'), LINE);
  await writeFile(home.file('dotfile'), LINE);
  await symlink('dotfile', home.file('.zshrc'));

  await removeProfileLines();

  expect(existsSync(home.file('.profile'))).toBe(false);
  expect(await readlink(home.file('.zshrc'))).toBe('dotfile');
  expect(await readFile(home.file('dotfile'), 'utf8')).toBe('');
});
