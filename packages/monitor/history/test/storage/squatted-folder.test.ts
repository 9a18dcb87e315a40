import { promises } from 'node:fs';
import { chmod, mkdir } from 'node:fs/promises';

import { startPlugins } from '@aepkit/endpoint/testing';
import { tempDir } from '@aepkit/testkit';
import { needs, replaceBuiltins } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { historyStore } from '../../src/storage/index.js';

it("refuses another user's data folder only if anyone could have created it", async () => {
  needs('sh');
  await using dir = await tempDir();
  const foreign = dir.file('aepkit');
  await mkdir(foreign);
  const { lstat } = promises;
  replaceBuiltins(promises, {
    lstat: async (path: string) =>
      Object.assign(await lstat(path), path === foreign ? { uid: 4_000_000 } : {}),
  });
  const start = () => startPlugins([], { store: historyStore, settings: { data: `${foreign}/a` } });

  await (await start())[Symbol.asyncDispose]();
  await chmod(dir.path, 0o1777);
  await expect(start()).rejects.toThrow(`${foreign} belongs to another user`);
});
