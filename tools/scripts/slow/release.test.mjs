import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { basename, delimiter, join } from 'node:path';
import { promisify } from 'node:util';

import { tempDir } from '@aepkit/testkit';
import { skipUnless } from '@aepkit/testkit/system';
import { getPackages } from '@manypkg/get-packages';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');
const PACK = join(ROOT, 'tools/scripts/pack-release.mjs');
const PATH = [join(ROOT, 'node_modules/.bin'), process.env.PATH].join(delimiter);
const REPOSITORY = 'https://github.com/example/aepkit';
const SUMMARY = 'A change that only this test makes.';
const hasPnpm = spawnSync('pnpm', ['--version']).status === 0;

async function run(program, args, cwd, env = {}) {
  const options = { cwd, env: { ...process.env, PATH, ...env } };
  const { stdout } = await promisify(execFile)(program, args, options);
  return stdout;
}

async function readPublicPackages(root) {
  const { packages } = await getPackages(root);
  return packages.filter(({ packageJson }) => !packageJson.private);
}

async function readVersions(root) {
  const packages = await readPublicPackages(root);
  return Object.fromEntries(
    packages.map(({ packageJson }) => [packageJson.name, packageJson.version]),
  );
}

/** Copies the built workspace with its pending changesets, but without the QUIC module. */
async function copyWorkspace(target) {
  const { packages } = await getPackages(ROOT);
  const shared = ['package.json', 'pnpm-workspace.yaml', '.changeset', '.gitignore', 'LICENSE'];
  const filter = (path) =>
    !['node_modules', 'src', 'test', 'recordings', 'wasm'].includes(basename(path));
  for (const path of [...shared, ...packages.map(({ relativeDir }) => relativeDir)]) {
    cpSync(join(ROOT, path), join(target, path), { recursive: true, filter });
  }
}

/** Starts a registry that has no packages. It records the methods of its requests. */
async function startEmptyRegistry() {
  const methods = new Set();
  const server = createServer((request, response) => {
    methods.add(request.method);
    response.writeHead(404).end('{}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${server.address().port}/`;
  return { url, methods, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

describe('a release in a copy of the workspace (needs pnpm in PATH)', () => {
  skipUnless(hasPnpm, 'needs pnpm in PATH. Use npm run test:slow');
  let folder;
  let workspace;
  let initialVersions;

  beforeAll(async () => {
    folder = await tempDir();
    workspace = folder.file('workspace');
    await copyWorkspace(workspace);

    // No pending changeset can ask for more than a major version, so the result is always the same.
    initialVersions = await readVersions(workspace);
    const changeset = `---\n'@aepkit/cli': major\n'@aepkit/envelope': major\n---\n\n${SUMMARY}\n`;
    writeFileSync(join(workspace, '.changeset/of-the-test.md'), changeset);
    await run('changeset', ['version'], workspace);
  });

  afterAll(() => folder.remove());

  it('a changeset for one package of each wing moves every published package', async () => {
    const expected = Object.entries(initialVersions).map(([name, version]) => [
      name,
      `${Number.parseInt(version, 10) + 1}.0.0`,
    ]);
    expect(await readVersions(workspace)).toEqual(Object.fromEntries(expected));
  });

  it('the changelog gets the new entry, and keeps the old ones', () => {
    const changelog = readFileSync(join(workspace, 'apps/cli/CHANGELOG.md'), 'utf8');
    expect(changelog).toContain(SUMMARY);
    expect(changelog).toContain('First release.');
  });

  it('the release packs nothing without the QUIC module', async () => {
    await using registry = await startEmptyRegistry();
    const args = [PACK, '--repository', REPOSITORY];
    await expect(
      run(process.execPath, args, workspace, { PNPM_CONFIG_REGISTRY: registry.url }),
    ).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining('npm run build:quic') });
    expect([...registry.methods]).toEqual([]);
  });

  it('a dry run packs every package with its licence, its address and links that work', async () => {
    await using registry = await startEmptyRegistry();
    const before = await readPublicPackages(workspace);
    const packed = folder.file('release');
    const remote = 'https://me:secret@github.com/example/aepkit.git';
    await run(
      process.execPath,
      [PACK, '--dry-run', '--repository', remote, '--out', packed],
      workspace,
      {
        PNPM_CONFIG_REGISTRY: registry.url,
      },
    );

    expect([...registry.methods]).toEqual(['GET']);
    expect(await readPublicPackages(workspace)).toEqual(before);

    for (const { packageJson } of before) {
      const { name, version } = packageJson;
      const tarball = join(packed, 'packages', `aepkit-${basename(name)}-${version}.tgz`);
      const read = (file) => run('tar', ['-xOzf', tarball, `package/${file}`], folder.path);

      const manifest = await read('package.json');
      expect(manifest).not.toContain('workspace:');
      expect(JSON.parse(manifest)).toMatchObject({
        name,
        version,
        repository: { url: `git+${REPOSITORY}.git` },
      });
      expect(await read('LICENSE')).toContain('Apache License');

      const readme = await read('README.md');
      expect(readme).not.toMatch(/\]\((?:\.\.?|docs)\//);
      const paths = readme.match(/(?<=example\/aepkit\/(?:blob|raw)\/v[^/]+\/)[^)"#]+/g) ?? [];
      expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
    }
  });
});
