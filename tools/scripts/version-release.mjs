// `npm run version:release`: sets the next version, and writes the changelogs. The first time, it
// also makes the docs install from the registry. docs/contributing/releasing.md has the steps.
import { execSync } from 'node:child_process';
import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';

import { getPackages } from '@manypkg/get-packages';
import { format, resolveConfig } from 'prettier';

import { withRegistryInstalls } from './release-copy.mjs';

/** Has the sentences that change with the first release. A test checks that it still applies. */
const PATCH = '.changeset/first-release.patch';

const run = (command) => execSync(command, { stdio: 'inherit' });

async function switchDocsToRegistry() {
  run(`git apply --recount --unidiff-zero ${PATCH}`);

  const { packages } = await getPackages(process.cwd());
  const readmes = packages
    .filter(({ packageJson }) => !packageJson.private)
    .map(({ relativeDir }) => `${relativeDir}/README.md`);
  for (const page of [...readmes, ...globSync('docs/kit/*.md')]) {
    const text = withRegistryInstalls(readFileSync(page, 'utf8'));
    writeFileSync(page, await format(text, { ...(await resolveConfig(page)), filepath: page }));
  }
  rmSync(PATCH);
}

if (existsSync(PATCH)) await switchDocsToRegistry();
run('changeset version');
