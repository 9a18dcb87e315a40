import '@aepkit/testkit/home-guard';

import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, inject, it } from 'vitest';

import { command } from '../src/command.js';
import { tarballPath } from '../src/lab-paths.js';
import { NETWORK_CODES, npmEnvironment } from '../src/npm.js';
import { specifier } from '../src/workspace.js';

const lab = inject('lab');

it(
  'packages install together with npm and can be imported',
  { timeout: 360_000 },
  async ({ skip }) => {
    const packages = inject('packages');
    const folder = join(lab, 'npm');
    mkdirSync(folder);
    const tarballs = Object.fromEntries(
      packages.map((each) => [each.name, `file:${tarballPath(lab, each)}`]),
    );
    writeFileSync(
      join(folder, 'package.json'),
      JSON.stringify({
        name: 'everything',
        private: true,
        type: 'module',
        dependencies: tarballs,
        overrides: tarballs,
      }),
    );

    const env = npmEnvironment(mkdtempSync(join(lab, 'home-')));
    const flags = [
      '--no-audit',
      '--no-fund',
      '--ignore-scripts',
      '--engine-strict',
      '--loglevel=error',
      '--fetch-retries=5',
    ];

    const install = await command('npm', ['install', ...flags], {
      cwd: folder,
      env,
      timeoutMs: 300_000,
    });
    // An unavailable registry is not an error of the packages. Every other npm error is.
    if (install.code === null || NETWORK_CODES.test(install.stderr)) {
      skip('the npm registry did not answer in time');
    }
    expect(install.code, install.stderr).toBe(0);

    const entries = packages.flatMap((each) =>
      each.entries.map((entry) => specifier(each.name, entry)),
    );
    const program = `for (const name of ${JSON.stringify(entries)}) {
      if (Object.keys(await import(name)).length > 0) console.log(name);
    }`;
    writeFileSync(join(folder, 'load.js'), program);
    const { stdout, stderr } = await command(process.execPath, ['load.js'], { cwd: folder, env });
    expect(stderr).toBe('');
    expect(stdout.trim().split('\n')).toEqual(entries);
  },
);
