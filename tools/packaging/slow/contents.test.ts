import '@aepkit/testkit/home-guard';

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';

import { findInstalledNames } from '@aepkit/testkit/markdown';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { publint } from 'publint';
import semver from 'semver';
import { describe, expect, inject, it } from 'vitest';

import { installedFolder, tarballPath } from '../src/lab-paths.js';
import { findPrograms } from '../src/readme.js';
import { listFiles, readInstalledTree } from '../src/tarball.js';
import { readOpening } from '../src/walkthrough.js';
import { readManifest, readReadme } from '../src/workspace.js';

/** Matches the package names in calls of `require`, as esbuild writes them. */
// A `require` after a quote is text: ajv has such strings for the code that it generates.
const REQUIRED_PACKAGES = /(?<=(?<!['`])\brequire\(")(?:@[\w-]+\/)?[\w:-]+/g;

const lab = inject('lab');

describe.each(inject('packages'))('$name as a tarball', (each) => {
  const folder = installedFolder(lab, each);
  const manifest = readManifest(folder);
  // A package without entries is a command.
  const isLibrary = each.entries.length > 0;

  it('tarball contains every file of its export map and its commands', () => {
    const targets = Object.values(manifest.exports ?? {}).flatMap((target) =>
      typeof target === 'string' ? [target] : Object.values(target),
    );
    const missing = [...targets, ...Object.values(manifest.bin ?? {})].filter(
      (path) => !existsSync(join(folder, path)),
    );
    expect(missing).toEqual([]);
    expect(targets.length).toBeGreaterThan(0);
  });

  it('tarball has the exports of the package.json in the repository, types first', () => {
    expect(manifest.exports).toEqual(each.manifest.exports);
    expect(manifest.bin).toEqual(each.manifest.bin);
    for (const target of Object.values(manifest.exports ?? {})) {
      if (typeof target !== 'string') {
        expect(
          Object.keys(target).filter((condition) => !['node', 'workerd'].includes(condition)),
        ).toEqual(['types', 'default']);
      }
    }
  });

  it('tarball contains only code, declarations, sources and documentation', () => {
    const files = listFiles(folder);
    if (each.manifest.private !== true) expect(files).toContain('README.md');
    const foreign = files.filter(
      (path) =>
        !/^(dist|src|bin|docs|corpus|wasm)\//.test(path) &&
        !['README.md', 'CHANGELOG.md', 'LICENSE', 'package.json'].includes(path),
    );
    expect(foreign).toEqual([]);
    expect(
      files.filter((path) => /\.tsbuildinfo$|\.test\.|^dist\/(test|bench)\//.test(path)),
    ).toEqual([]);
    // Each module needs its declarations, and each source map its source.
    const modules = files.filter((path) => isLibrary && /^dist\/.*\.js$/.test(path));
    expect(
      modules.filter(
        (path) =>
          !files.includes(path.replace(/\.js$/, '.d.ts')) && !/\/(?:generated|page)\//.test(path),
      ),
    ).toEqual([]);
    for (const path of files.filter((name) => name.endsWith('.js.map'))) {
      const { sources } = JSON.parse(readFileSync(join(folder, path), 'utf8')) as {
        sources: readonly string[];
      };
      for (const source of sources) {
        expect(existsSync(join(folder, path, '..', source)), `${source} of ${path}`).toBe(true);
      }
    }
  });

  it('tarball states exact versions, engines and licence, and has no install script', () => {
    const { dependencies, devDependencies: _ours, ...rest } = manifest;
    for (const [name, range] of Object.entries(dependencies ?? {})) {
      expect(semver.validRange(range), `${name}: ${range}`).not.toBeNull();
    }
    expect(JSON.stringify({ ...rest, dependencies })).not.toMatch(
      /workspace:|file:|link:|catalog:/,
    );
    expect(semver.validRange(manifest.engines?.node)).not.toBeNull();
    expect(rest.license).toBe('Apache-2.0');
    expect(
      Object.keys(rest.scripts ?? {}).filter((name) => /^(pre|post)?(install|prepare)$/.test(name)),
    ).toEqual([]);
    // Read the package.json in the tarball, because an installer may change its copy.
    const packed = execFileSync('tar', ['-xOzf', tarballPath(lab, each), 'package/package.json'], {
      encoding: 'utf8',
    });
    expect(packed).not.toContain('"workspace:');
  });

  it('publint finds no problem in the tarball', async () => {
    const { messages } = await publint({
      pack: { tarball: new Uint8Array(readFileSync(tarballPath(lab, each))).buffer },
      strict: true,
    });
    expect(messages).toEqual([]);
  });

  it('every entry resolves to its types, with every kind of module resolution', async () => {
    if (!isLibrary) return;
    const types = await checkPackage(
      createPackageFromTarballData(new Uint8Array(readFileSync(tarballPath(lab, each)))),
      { entrypoints: [...each.entries] },
    );
    if (types.types === false) expect.fail('the tarball has no types');
    // There's no CommonJS build, since Node's `require` loads ES modules.
    expect(types.problems.filter(({ kind }) => kind !== 'CJSResolvesToESM')).toEqual([]);
  });

  // knip checks the imports of the sources. A bundle also has those of other packages.
  it('bundles require only declared dependencies', () => {
    const declared = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
    // pg only loads this addon on request, which we never make.
    declared.push('pg-native');
    const required = listFiles(folder)
      .filter((path) => path.endsWith('.js'))
      .flatMap((path) => readFileSync(join(folder, path), 'utf8').match(REQUIRED_PACKAGES) ?? []);
    expect(required.filter((name) => !isBuiltin(name) && !declared.includes(name))).toEqual([]);
  });

  it('commands start with the line that finds Node', () => {
    for (const path of Object.values(manifest.bin ?? {})) {
      expect(readFileSync(join(folder, path), 'utf8')).toMatch(/^#!\/usr\/bin\/env node\n/);
    }
  });

  it('dependencies do not need a newer Node than the package', () => {
    const ours = manifest.engines?.node ?? '*';
    const newer = readInstalledTree(folder).filter(
      ({ engines }) => !semver.subset(ours, engines?.node ?? '*', { loose: true }),
    );
    expect(newer.map(({ name }) => name)).toEqual([]);
  });

  // The monitor's packages share one README.
  if (each.manifest.private === true) return;

  if (each.short === 'utils') {
    it('README says that the package is internal', () => {
      expect(readReadme(each)).toContain('is internal');
    });
    return;
  }

  it('README says how to install the package and starts with a program', () => {
    const readme = readReadme(each);
    expect(findInstalledNames(readme)).toContain(each.name);
    if (isLibrary) expect(readOpening(readme) ?? findPrograms(readme)[0]).toBeDefined();
    else expect(readme).toContain('```sh');
  });
});
