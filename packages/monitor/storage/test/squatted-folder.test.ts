import { chmod, lstat, mkdir } from 'node:fs/promises';

import { startPlugins } from '@aepkit/endpoint/testing';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { historyStore } from '../src/index.js';

vi.mock('node:fs/promises', { spy: true });

it("refuses another user's data folder only if anyone could have created it", async () => {
  needs('sh');
  await using dir = await tempDir();
  const foreign = dir.file('aepkit');
  await mkdir(foreign);
  const real = await vi.importActual<{ lstat: typeof lstat }>('node:fs/promises');
  vi.mocked(lstat).mockImplementation(async (path) =>
    Object.assign(await real.lstat(path), path === foreign ? { uid: 4_000_000 } : {}),
  );
  const start = () => startPlugins([], { store: historyStore, settings: { data: `${foreign}/a` } });

  await (await start())[Symbol.asyncDispose]();
  await chmod(dir.path, 0o1777);
  await expect(start()).rejects.toThrow(`${foreign} belongs to another user`);
});
