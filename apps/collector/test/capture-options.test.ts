import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { startCollector } from '../src/index.js';

it('a collector with invalid capture settings does not start', async () => {
  await using dir = await tempDir();
  await expect(
    startCollector({ port: 0, data: dir.path, 'capture-category': ['tool=all'] }),
  ).rejects.toMatchObject({ name: 'EndpointError', code: 'config-unreadable' });
});

it('capture settings report a variable with a secret that is not set', async () => {
  await using dir = await tempDir();
  const warned: object[] = [];
  const log = {
    info: () => undefined,
    debug: () => undefined,
    error: () => undefined,
    warn: (info: object) => void warned.push(info),
  };
  const collector = await startCollector(
    { port: 0, data: dir.path, spool: 'off', 'redact-env': ['AEPKIT_NOT_SET', 'PATH'] },
    { log },
  );
  await collector.close();
  expect(warned).toEqual([{ variable: 'AEPKIT_NOT_SET' }]);
});
