import { symlink } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { removeHookPrograms } from '../src/hook-folder.js';

it('removal ignores a missing folder, but reports an unreadable one', async () => {
  needs('sh');
  await using dir = await tempDir();
  const folder = dir.file('hook');
  await removeHookPrograms(folder);
  await symlink(folder, folder);
  await expect(removeHookPrograms(folder)).rejects.toThrow('ELOOP');
});
