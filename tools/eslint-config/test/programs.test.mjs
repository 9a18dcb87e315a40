import { join } from 'node:path';

import { ESLint, Linter } from 'eslint';
import { expect, it } from 'vitest';

import { config } from '../src/index.mjs';

const cwd = join(import.meta.dirname, '../../..');
const eslint = new ESLint({ cwd, overrideConfigFile: true, overrideConfig: config });

async function isRejected(file, code) {
  const { rules } = await eslint.calculateConfigForFile(file);
  const only = { rules: { 'no-restricted-syntax': rules['no-restricted-syntax'] } };
  return new Linter().verify(code, only).some(({ message }) => message.includes('Start programs'));
}

it.each([
  "import { spawn } from 'node:child_process'",
  "await import('child_process')",
  'process.getBuiltinModule(`node:child_process`)',
])('only one file of the shipped code may have %s', async (code) => {
  expect(await isRejected('packages/monitor/plugins/src/live/new.ts', code)).toBe(true);
  expect(await isRejected('apps/cli/bin/aep.js', code)).toBe(true);
  expect(await isRejected('packages/monitor/agents/src/installation/programs/start.ts', code)).toBe(
    false,
  );
});
