import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { launch } from '@aepkit/testkit';
import { getPackages } from '@manypkg/get-packages';
import { expect, it } from 'vitest';

const { packages } = await getPackages(import.meta.dirname);
const libraries = packages
  .map(({ dir, packageJson }) => ({ ...packageJson, dir }))
  .filter((each) => each.private !== true && each.name !== '@aepkit/cli');

/**
 * Imports built entries, and returns the specifiers of those that fail a check. Vitest maps our
 * packages to their sources, so only another process sees what a user would.
 */
async function findFailing(entries, check) {
  const urls = entries.map(({ dir, name }) => [
    name,
    pathToFileURL(createRequire(join(dir, 'package.json')).resolve(name)),
  ]);
  const program = `for (const [name, url] of ${JSON.stringify(urls)}) {
    if (!(${check})(await import(url))) console.log(name);
  }`;
  const { code, stdout, stderr } = await launch(process.execPath, {
    args: ['--input-type=module', '--eval', program],
  }).exit;
  expect(code, stderr).toBe(0);
  return stdout.split('\n').filter(Boolean);
}

it('every library can be imported by its bare name, and exports something', async () => {
  expect(libraries.map(({ name }) => name)).toContain('@aepkit/envelope');
  expect(await findFailing(libraries, (module) => Object.keys(module).length > 0)).toEqual([]);
});

it('every package with a single plugin exports it as the default, for --plugins', async () => {
  const plugins = libraries.flatMap(({ dir, name, exports }) => {
    if (/binding-/.test(name)) return './plugin' in exports ? { dir, name: `${name}/plugin` } : [];
    return /plugin-(?!core|live)/.test(name) ? { dir, name } : [];
  });
  expect(plugins.map(({ name }) => name)).toContain('@aepkit/binding-mqtt/plugin');
  expect(await findFailing(plugins, (module) => module.default?.setup !== undefined)).toEqual([]);
});
