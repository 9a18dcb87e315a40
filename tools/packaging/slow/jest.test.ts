import '@aepkit/testkit/home-guard';

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { transform } from 'esbuild';
import { beforeAll, expect, inject, it } from 'vitest';

import { command } from '../src/command.js';
import { installedFolder } from '../src/lab-paths.js';
import { download } from '../src/pnpm.js';

const DRIVER = readFileSync(join(import.meta.dirname, '../drivers/jest.mjs'), 'utf8');
const JEST = ['--experimental-vm-modules', 'node_modules/jest/bin/jest.js'];
const FLAGS = ['--testTimeout=60000', '--cacheDirectory=cache'];

const lab = inject('lab');
const cwd = join(lab, 'jest');

beforeAll(async () => {
  await download(cwd, { jest: '30.5.2', ws: '8.23.0' });
  mkdirSync(join(cwd, 'node_modules/@aepkit'));
  for (const each of inject('packages')) {
    symlinkSync(installedFolder(lab, each), join(cwd, 'node_modules', each.name), 'junction');
  }
});

it.each([
  ['import', 'esm', 'nine.test.mjs'],
  ['require', 'cjs', 'nine.test.cjs'],
] as const)('the nine packages work under Jest, with %s', async (_keyword, format, file) => {
  writeFileSync(join(cwd, file), (await transform(DRIVER, { format })).code);
  const { code, stderr } = await command(process.execPath, [...JEST, ...FLAGS, file], { cwd });
  expect(code, stderr).toBe(0);
});
