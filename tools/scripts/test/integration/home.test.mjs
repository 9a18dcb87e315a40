import { existsSync, globSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { launchNode, tempDir } from '@aepkit/testkit';
import { treeOf, writeFiles } from '@aepkit/testkit/commands';
import { getPackages } from '@manypkg/get-packages';
import { expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../../../..');
const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs');
const AGENTS = 'packages/monitor/agents';
const SETTINGS = {
  '.claude.json': '{}',
  '.claude/settings.json': '{}',
  '.codex/config.toml': '# mine',
  '.codex/rules/default.rules': '# mine',
};

function vitest(folder, args, variables) {
  const env = { AEPKIT_SUITE: undefined, AEPKIT_PACKAGE: undefined, ...variables };
  return launchNode(VITEST, { args, cwd: join(ROOT, folder), env }).exit;
}

/** Runs two files that rewrite the settings of agents, and expects a contributor's to survive. */
async function runBesideSettings(folder, ...flags) {
  await using home = await tempDir();
  await writeFiles(home, SETTINGS);
  const before = Object.fromEntries(await treeOf(home.path));
  const env = { HOME: home.path, USERPROFILE: home.path, CODEX_HOME: home.file('.codex') };
  const exit = await vitest(folder, ['run', 'permissions.test', 'add-ons.test', ...flags], env);
  expect(Object.fromEntries(await treeOf(home.path))).toMatchObject(before);
  return exit;
}

it("tests pass in their package's folder, and leave a contributor's settings alone", async () => {
  expect(await runBesideSettings(AGENTS)).toMatchObject({ code: 0 });
});

it.each([
  ['without our configuration', `${AGENTS}/test`, []],
  ["in threads, which can't change their home", AGENTS, ['--pool=threads']],
])('tests refuse to run %s', async (_, folder, flags) => {
  const { code, stderr } = await runBesideSettings(folder, ...flags);
  expect(stderr).toContain('could change your own settings');
  expect(code).toBe(1);
});

it('vitest finds only the tests below its folder', async () => {
  const { stdout } = await vitest('apps', ['list', '--filesOnly']);
  const folders = new Set(stdout.match(/(?<=\] )[^/]+\/[^/]+/g));
  expect(folders).toEqual(new Set(['cli/test', 'collector/test', 'relay/test']));
});

it('every package with tests has our configuration, and so have the folders above it', async () => {
  const withParents = (folder) => (folder === '.' ? [] : [folder, ...withParents(dirname(folder))]);
  const { packages } = await getPackages(ROOT);
  const missing = packages
    .filter(({ dir }) => globSync('{test,slow}', { cwd: dir }).length > 0)
    .flatMap(({ relativeDir }) => withParents(relativeDir))
    .filter((folder) => !existsSync(join(ROOT, folder, 'vitest.config.mjs')));
  expect(missing).toEqual([]);
});
