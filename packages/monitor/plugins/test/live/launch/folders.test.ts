import { realpathSync } from 'node:fs';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { findResumeFolder } from '../../../src/live/launch/folders.js';
import { freshHome } from '../fakes.js';
import { write } from './machine.js';

it.for([
  ['shop', true],
  ['missing', false],
  ['shop/file', false],
  ['.ssh', false],
  ['data/inner', false],
  ['', false],
] as const)('an agent may start in ~/%s: %s', async ([name, isAllowed]) => {
  const home = realpathSync.native((await freshHome()).path);
  for (const folder of ['shop', '.ssh', 'data/inner']) write(join(home, folder, 'file'));
  const found = await findResumeFolder(join(home, 'data'), { folder: join(home, name) });
  expect(found !== undefined).toBe(isAllowed);
});

it('the home folder is off limits even if aepkit keeps nothing in it', async () => {
  await using other = await tempDir();
  const home = realpathSync.native((await freshHome()).path);
  for (const kind of ['CONFIG', 'STATE', 'DATA', 'CACHE']) {
    vi.stubEnv(`XDG_${kind}_HOME`, other.path);
  }
  expect(await findResumeFolder(other.path, { folder: home })).toBeUndefined();
});
