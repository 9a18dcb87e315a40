import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import {
  hookFolder,
  isInFolder,
  privateFolders,
  spoolFolder,
  stateFolder,
} from '../src/folders.js';

it("hides the copies of agents' settings, the spool and the hook key, each once", async () => {
  await using home = await tempDir();
  stubHome(home.path);
  const hidden = privateFolders(home.file('data'));
  const secrets = [join(stateFolder(), 'hooks'), spoolFolder(), hookFolder(home.file('data'))];
  for (const path of secrets) {
    expect(hidden.filter((folder) => isInFolder(path ?? '', folder))).toHaveLength(1);
  }
});
