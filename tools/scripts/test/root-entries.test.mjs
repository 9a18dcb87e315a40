import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

import { getPackages } from '@manypkg/get-packages';
import { expect, it } from 'vitest';

const { packages } = await getPackages(import.meta.dirname);
const libraries = packages.filter(
  ({ packageJson }) => packageJson.private !== true && packageJson.name !== '@aepkit/cli',
);

// Vitest maps our packages to their sources, so only a separate process sees what a user would.
it('every library can be imported by its bare name, and exports something', async () => {
  const entries = libraries.map(({ dir, packageJson }) =>
    pathToFileURL(createRequire(join(dir, 'package.json')).resolve(packageJson.name)),
  );
  const program = `
    for (const entry of ${JSON.stringify(entries)}) {
      if (Object.keys(await import(entry)).length > 0) console.log(entry);
    }`;
  const { stdout } = await promisify(execFile)(process.execPath, [
    '--input-type=module',
    '-e',
    program,
  ]);

  expect(libraries.map(({ packageJson }) => packageJson.name)).toContain('@aepkit/envelope');
  expect(stdout.trim().split('\n')).toEqual(entries.map(String));
});
