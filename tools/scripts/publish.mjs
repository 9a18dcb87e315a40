// `npm run release`: runs `changeset publish`, or `changeset pack` for a dry run.
// docs/contributing/releasing.md has the steps of a release.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { getPackages } from '@manypkg/get-packages';

import { isCurrent } from '../../packages/quic/scripts/sources.mjs';
import { chooseTag, copyForRelease } from './release-copy.mjs';

const git = (...args) => spawnSync('git', args, { encoding: 'utf8' }).stdout?.trim() ?? '';

/** Returns the web address of a remote. A password in the remote does not reach the packages. */
function parseRemote(remote) {
  const name = /[/@]github\.com[:/]([\w.-]+\/[\w.-]+?)(?:\.git)?\/?$/.exec(remote)?.[1];
  if (name === undefined) {
    throw new Error(
      'the address of the repository is unknown. Add --repository https://github.com/OWNER/NAME',
    );
  }
  return `https://github.com/${name}`;
}

function checkCommit(tag) {
  if (git('status', '--porcelain') !== '') {
    throw new Error('some changes are not committed. Commit or remove them');
  }
  if (git('tag', '--points-at', 'HEAD', tag) === '') {
    throw new Error(`links in the packages lead to the tag ${tag}. Create and push it first`);
  }
}

/** Git does not have the QUIC module, and a package without it would be useless. */
function checkQuic({ rootDir }, isDryRun) {
  const copies = ['packages/quic/wasm', 'apps/cli/wasm'];
  if (copies.every((folder) => isCurrent(join(rootDir, folder)))) return;
  const problem = 'the QUIC module is missing, or older than its sources. Run npm run build:quic';
  if (!isDryRun) throw new Error(problem);
  console.error(`warning: ${problem}`);
}

function changeset(args, cwd, env = {}) {
  const { status } = spawnSync('changeset', args, {
    cwd,
    env: { ...process.env, ...env },
    stdio: 'inherit',
    shell: process.platform === 'win32',
  });
  if (status !== 0) {
    throw new Error(`changeset ${args[0]} has failed. Fix the cause, and try again`);
  }
}

function pack(copy) {
  const folder = mkdtempSync(join(tmpdir(), 'aepkit-packed-'));
  changeset(['pack', '--out-dir', folder], copy);
  console.log(`Nothing was published. The tarballs are in ${join(folder, 'packages')}`);
}

function publish(copy) {
  const canSign = process.env.GITHUB_ACTIONS === 'true';
  if (!canSign) {
    console.error('warning: the packages get no provenance. Only the workflow can sign them');
  }
  changeset(['publish', '--no-git-tag'], copy, { PNPM_CONFIG_PROVENANCE: String(canSign) });
}

async function release() {
  const { values } = parseArgs({
    options: { 'dry-run': { type: 'boolean' }, repository: { type: 'string' } },
  });
  // Without `--` in the command, npm takes the flag for itself.
  const isDryRun = values['dry-run'] ?? process.env.npm_config_dry_run === 'true';
  const repository = parseRemote(values.repository ?? git('remote', 'get-url', 'origin'));

  const workspace = await getPackages(process.cwd());
  const tag = chooseTag(workspace.packages, git('tag', '--points-at', 'HEAD').split('\n'));
  checkQuic(workspace, isDryRun);
  if (!isDryRun) checkCommit(tag);

  const copy = mkdtempSync(join(tmpdir(), 'aepkit-release-'));
  try {
    copyForRelease(workspace, copy, { repository, tag });
    if (isDryRun) pack(copy);
    else publish(copy);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

try {
  await release();
} catch (error) {
  console.error(`cannot release: ${error.message}`);
  process.exitCode = 1;
}
