import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

import { tempDir } from '@aepkit/testkit';
import { skipUnless } from '@aepkit/testkit/system';
import { getPackages } from '@manypkg/get-packages';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');
const PACK = join(ROOT, 'tools/scripts/pack-release.mjs');
const VERSION = join(ROOT, 'tools/scripts/version-release.mjs');
const PATH = [join(ROOT, 'node_modules/.bin'), process.env.PATH].join(delimiter);
const REPOSITORY = 'https://github.com/example/aepkit';
const SUMMARY = 'A change that only this test makes.';
const OLD_ENTRY = '# @aepkit/cli\n\n## 0.0.1\n\nAn older change.\n';
/** Matches a line that needs a clone, or says that nothing is released. */
const BEFORE_RELEASE =
  /.*(?:pack:kit [a-z]|# then run|\.tgz|--plugins \.\/packages|^npm (?:start|--prefix)|git pull|on npm yet|been released).*/gm;
const hasPnpm = spawnSync('pnpm', ['--version']).status === 0;

async function run(program, args, cwd, env = {}) {
  const options = { cwd, env: { ...process.env, PATH, ...env } };
  const { stdout } = await promisify(execFile)(program, args, options);
  return stdout;
}

/** Runs the workflow's check of the tarballs in `folder/release`. */
function checkTarballs(folder) {
  const workflow = readFileSync(join(ROOT, '.github/workflows/release.yml'), 'utf8');
  const [script, indent] = /^( +)node - [^]*? END$/m.exec(workflow);
  return run('bash', ['-ec', script.replaceAll(`\n${indent}`, '\n')], folder);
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
  // In a container, the clone belongs to another user.
  const list = ['-c', 'safe.directory=*', 'ls-files', '-z', '-co', '--exclude-standard'];
  const sources = await run('git', list, ROOT);
  const packages = await readPublicPackages(ROOT);
  const built = packages.flatMap(({ relativeDir, packageJson }) =>
    packageJson.files.filter((name) => name !== 'wasm').map((name) => join(relativeDir, name)),
  );
  for (const path of [...sources.split('\0').filter(Boolean), ...built]) {
    if (existsSync(join(ROOT, path))) {
      cpSync(join(ROOT, path), join(target, path), { recursive: true });
    }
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
  let firstVersions;

  /** Adds a changeset, and follows step 3 of docs/contributing/releasing.md. */
  async function release(name, bump) {
    const changeset = `---\n'${name}': ${bump}\n---\n\n${SUMMARY}\n`;
    writeFileSync(join(workspace, '.changeset/of-the-test.md'), changeset);
    await run(process.execPath, [VERSION], workspace);
  }

  const readPage = (page) => readFileSync(join(workspace, page), 'utf8');

  beforeAll(async () => {
    folder = await tempDir();
    workspace = folder.file('workspace');
    await copyWorkspace(workspace);
    symlinkSync(join(ROOT, 'node_modules'), folder.file('node_modules'), 'junction');
    writeFileSync(join(workspace, 'apps/cli/CHANGELOG.md'), OLD_ENTRY);

    // No pending changeset can ask for more than a major version, so the result is always the same.
    initialVersions = await readVersions(workspace);
    await release('@aepkit/cli', 'major');
    firstVersions = await readVersions(workspace);
    await release('@aepkit/redaction', 'patch');
  });

  afterAll(() => folder.remove());

  it('every published package gets the same version, and a fix in the kit releases aep', async () => {
    const major = Number.parseInt(initialVersions['@aepkit/cli'], 10) + 1;
    const distinct = (versions) => [...new Set(Object.values(versions))];
    expect(distinct(firstVersions)).toEqual([`${major}.0.0`]);
    expect(distinct(await readVersions(workspace))).toEqual([`${major}.0.1`]);
  });

  it('the changelog gets the new entry, and keeps the old ones', () => {
    expect(readPage('apps/cli/CHANGELOG.md')).toContain(SUMMARY);
    expect(readPage('apps/cli/CHANGELOG.md')).toContain('An older change.');
  });

  it('the docs run, install and upgrade from the registry', async () => {
    expect(readPage('README.md')).toMatch(/^npx @aepkit\/cli /m);
    expect(readPage('docs/monitor/get-started.md')).toMatch(/^npx @aepkit\/cli@latest$/m);

    const packages = await readPublicPackages(workspace);
    const pages = [
      ...globSync(['*.md', 'docs/{kit,monitor}/*.md'], { cwd: workspace }),
      ...packages.map(({ relativeDir }) => join(relativeDir, 'README.md')),
    ];
    const stale = pages.flatMap((page) => readPage(page).match(BEFORE_RELEASE) ?? []);
    expect(stale).toEqual([]);
  });

  it('the docs still pass their tests, and are formatted', async () => {
    const config = folder.file('vitest.config.mjs');
    writeFileSync(config, 'export default {};');
    await run(
      'vitest',
      ['run', '--config', config, '--root', 'tools/scripts', 'test/docs'],
      workspace,
    );
    await run('prettier', ['--check', '**/*.md'], workspace);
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

    await checkTarballs(folder.path);

    const { plan } = JSON.parse(readFileSync(join(packed, 'publish-plan.json'), 'utf8'));
    for (const { packageJson } of before) {
      const { name, version } = packageJson;
      const release = plan.flat().find((each) => each.name === name);
      expect(release).toMatchObject({ version, tag: 'latest' });
      const tarball = join(packed, release.tarball.path);
      const read = (file) => run('tar', ['-xOzf', tarball, `package/${file}`], folder.path);

      const manifest = await read('package.json');
      expect(manifest).not.toContain('workspace:');
      expect(JSON.parse(manifest)).toMatchObject({
        name,
        version,
        repository: { url: `git+${REPOSITORY}.git` },
      });
      expect(JSON.parse(manifest).types).toBe(packageJson.exports['.']?.types);
      expect(await read('LICENSE')).toContain('Apache License');

      const readme = await read('README.md');
      expect(readme).not.toMatch(/\]\((?:\.\.?|docs)\//);
      const paths = readme.match(/(?<=example\/aepkit\/(?:blob|raw)\/v[^/]+\/)[^)"#]+/g) ?? [];
      expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
    }
  });
});

describe("the workflow's check of the tarballs", () => {
  const manifest = { name: '@aepkit/hub', version: '1.0.0' };
  const publishConfig = { proxy: 'http://127.0.0.1:9' };

  /** Packs a manifest with each of the changes, in folders of their own. */
  async function check(changes, planned = {}) {
    await using folder = await tempDir();
    const folders = ['package', 'other'].slice(0, changes.length);
    for (const [index, name] of folders.entries()) {
      mkdirSync(folder.file(name));
      const text = JSON.stringify({ ...manifest, ...changes[index] });
      writeFileSync(folder.file(`${name}/package.json`), text);
    }
    mkdirSync(folder.file('release'));
    await run('tar', ['-czf', 'release/hub.tgz', ...folders], folder.path);
    const plan = [[{ ...manifest, tag: 'latest', tarball: { path: 'hub.tgz' }, ...planned }]];
    writeFileSync(folder.file('release/publish-plan.json'), JSON.stringify({ plan }));
    return await checkTarballs(folder.path);
  }

  it('accepts what the plan says', async () => {
    await expect(check([{}])).resolves.toBe('');
  });

  it.for([
    ['a publishConfig', [{ publishConfig }]],
    ['a publishConfig in a second manifest', [{}, { publishConfig }]],
    ['another name', [{ name: 'other' }]],
    ['another version', [{ version: '2.0.0' }]],
    ['a tag of its own', [{ tag: 'next' }]],
    ['a plan that smuggles in a line', [{}], { tag: 'latest hub.tgz\nother@1.0.0 latest' }],
  ])('refuses %s', async ([, changes, planned]) => {
    await expect(check(changes, planned)).rejects.toThrow('AssertionError');
  });
});

describe("the workflow's publishing step", () => {
  skipUnless(spawnSync('jq', ['--version']).status === 0, 'needs jq');

  it('publishes in the order of the plan, and skips what the registry has', async () => {
    await using folder = await tempDir();
    mkdirSync(folder.file('package'));
    mkdirSync(folder.file('release'));
    const plan = [];
    for (const id of ['old', 'utils', 'hub']) {
      const manifest = { name: `@aepkit/${id}`, version: '1.0.0' };
      writeFileSync(folder.file('package/package.json'), JSON.stringify(manifest));
      await run('tar', ['-czf', `release/${id}.tgz`, 'package'], folder.path);
      plan.push([{ ...manifest, tag: 'latest', tarball: { path: `${id}.tgz` } }]);
    }
    // npm reads the .npmrc beside a package.json.
    writeFileSync(folder.file('package.json'), '{}');
    writeFileSync(folder.file('release/publish-plan.json'), JSON.stringify({ plan }));

    const published = [];
    const old = { name: '@aepkit/old', version: '1.0.0' };
    await using registry = createServer((request, response) => {
      const name = decodeURIComponent(request.url.slice(1));
      if (request.method === 'PUT') published.push(name);
      else if (name !== old.name) response.statusCode = 404;
      const versions = { 'dist-tags': { latest: old.version }, versions: { [old.version]: old } };
      response.end(JSON.stringify(name === old.name ? versions : {}));
    });
    await once(registry.listen(0, '127.0.0.1'), 'listening');
    const address = `//127.0.0.1:${registry.address().port}/`;
    // A scope's registry wins over any default registry that the environment names.
    writeFileSync(
      folder.file('.npmrc'),
      `@aepkit:registry=http:${address}\n${address}:_authToken=test\n`,
    );

    const workflow = readFileSync(join(ROOT, '.github/workflows/release.yml'), 'utf8');
    const [script] = /^ +jq [^]*? done$/m.exec(workflow);
    await run('bash', ['-eo', 'pipefail', '-c', script], folder.path);
    expect(published).toEqual(['@aepkit/utils', '@aepkit/hub']);
  });
});
