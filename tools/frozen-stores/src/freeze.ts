// Fills stores with this build, and saves them under the name of its commit.
import './fixed-host.ts';

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { AGENT_VARIABLES } from '@aepkit/agents/running-agent';
import { useThrowawayHome } from '@aepkit/testkit/home';

import { FIXTURES, freeze } from './frozen-files.ts';
import { createHome } from './home.ts';
import { STORES } from './stores/index.ts';

function fail(message: string): never {
  console.error(message);
  process.exit(2);
}

const git = (...args: string[]): string => execFileSync('git', args, { encoding: 'utf8' }).trim();

const { positionals: names } = parseArgs({ allowPositionals: true });
const commit = git('rev-parse', '--short=9', 'HEAD');
const usage = `Usage: npm run freeze -- STORE...\nStores: ${[...STORES.keys()].join(' ')}`;
if (names.length === 0) fail(usage);
if (git('status', '--porcelain', '--', ':/apps', ':/packages') !== '') {
  fail('Commit your changes first, since a frozen store is named after the commit that wrote it.');
}
const jobs = names.map((name) => {
  const folder = join(FIXTURES, commit, name);
  if (existsSync(folder)) fail(`${folder} is frozen already, and must stay as it is.`);
  return { folder, fill: STORES.get(name) ?? fail(usage) };
});

process.once('exit', useThrowawayHome());
// `aep` refuses a coding agent many of the commands that fill a store.
for (const name of AGENT_VARIABLES) Reflect.deleteProperty(process.env, name);

for (const { folder, fill } of jobs) {
  await using home = await createHome();
  freeze(home.path, await fill(home), folder);
  console.log(folder);
}
