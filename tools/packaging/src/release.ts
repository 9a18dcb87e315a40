// `npm run release [-- --dry-run]`: publishes all packages. CONTRIBUTING.md has the steps.
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';

import { command, succeed } from './command.js';
import { pack, pnpm, readmeOf, tarballOf } from './lab.js';
import { withAbsoluteLinks } from './readme.js';
import { type Published, publishedPackages, readManifest, ROOT } from './workspace.js';

const git = async (...args: string[]): Promise<string> =>
  (await command('git', args, { cwd: ROOT })).stdout.trim();

try {
  const { values } = parseArgs({
    options: { 'dry-run': { type: 'boolean', default: false }, repository: { type: 'string' } },
  });
  // Without `--` in the command, npm takes the flag for itself.
  const isDryRun = values['dry-run'] || process.env.npm_config_dry_run === 'true';
  await release(
    repositoryUrl(values.repository ?? (await git('remote', 'get-url', 'origin'))),
    isDryRun,
  );
} catch (error) {
  console.error(`cannot release: ${(error as Error).message}`);
  process.exitCode = 1;
}

async function release(repository: string, isDryRun: boolean): Promise<void> {
  const packages = await publishedPackages();
  const version = /^## (\S+)/m.exec(readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8'))?.[1] ?? '';
  const other = packages.find(({ manifest }) => manifest.version !== version);
  if (other !== undefined) {
    throw new Error(
      `CHANGELOG.md starts with ${version}, but ${other.name} has version ${other.manifest.version}. Use one version everywhere`,
    );
  }
  if (!isDryRun) {
    if ((await git('status', '--porcelain')) !== '') {
      throw new Error('some changes are not committed. Commit or remove them');
    }
    if ((await git('tag', '--points-at', 'HEAD', `v${version}`)) === '') {
      throw new Error(
        `links in the packages lead to the tag v${version}. Create and push it first`,
      );
    }
  }

  const folder = mkdtempSync(join(tmpdir(), 'aepkit-release-'));
  await pack(packages, folder);
  for (const each of packages) await stage(each, folder, repository);
  writeFileSync(
    join(folder, 'pnpm-workspace.yaml'),
    'packages:\n  - packages/*\nlinkWorkspacePackages: true\n',
  );

  const flags = [
    '--recursive',
    '--access=public',
    '--ignore-scripts',
    '--no-git-checks',
    `--tag=${version.includes('-') ? 'next' : 'latest'}`,
  ];
  // With `--force`, pnpm does not ask the registry which versions it has.
  if (isDryRun) flags.push('--dry-run', '--force');
  else if (process.env.GITHUB_ACTIONS === 'true') flags.push('--provenance');
  else {
    console.error(
      'warning: the packages get no provenance. Only the release workflow can sign them',
    );
  }
  const [program, args] = await pnpm();
  if (
    spawnSync(program, [...args, 'publish', ...flags], { cwd: folder, stdio: 'inherit' }).status !==
    0
  ) {
    throw new Error('pnpm publish has failed. Fix the cause, and run this again');
  }
  console.log(
    `${isDryRun ? 'Would publish' : 'Published'} ${packages.length} packages as ${version}. Their files are in ${folder}`,
  );
}

/**
 * Unpacks a package, and adds the licence and everything that depends on the address of the
 * repository.
 */
async function stage(each: Published, folder: string, repository: string): Promise<void> {
  const target = join(folder, 'packages', each.short);
  mkdirSync(target, { recursive: true });
  await succeed('tar', ['-xzf', tarballOf(folder, each), '--strip-components=1'], { cwd: target });
  const directory = relative(ROOT, each.folder).replaceAll('\\', '/');
  const tag = `v${each.manifest.version}`;
  const manifest = {
    keywords: ['aepkit', ...each.short.split('-')],
    ...readManifest(target),
    repository: { type: 'git', url: `git+${repository}.git`, directory },
    homepage: `${repository}/tree/${tag}/${directory}#readme`,
    bugs: `${repository}/issues`,
    scripts: undefined,
    devDependencies: undefined,
  };
  writeFileSync(join(target, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
  writeFileSync(
    join(target, 'README.md'),
    withAbsoluteLinks(readmeOf(each), directory, repository, tag),
  );
  copyFileSync(join(ROOT, 'LICENSE'), join(target, 'LICENSE'));
}

/** Returns the web address of a remote. A password in the remote does not reach the packages. */
function repositoryUrl(remote: string): string {
  const name = /[/@]github\.com[:/]([\w.-]+\/[\w.-]+?)(?:\.git)?\/?$/.exec(remote)?.[1];
  if (name === undefined) {
    throw new Error(
      'the address of the repository is unknown. Add --repository https://github.com/OWNER/NAME',
    );
  }
  return `https://github.com/${name}`;
}
