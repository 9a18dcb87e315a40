import { join } from 'node:path';

import { ESLint, Linter } from 'eslint';
import { expect, it } from 'vitest';

import { config } from '../../src/index.mjs';

const cwd = join(import.meta.dirname, '../../../..');
const eslint = new ESLint({ cwd, overrideConfigFile: true, overrideConfig: config });

async function isRejected(file, code, advice = 'Start programs') {
  const { rules } = await eslint.calculateConfigForFile(file);
  const only = { rules: { 'no-restricted-syntax': rules['no-restricted-syntax'] } };
  return new Linter().verify(code, only).some(({ message }) => message.includes(advice));
}

it.each([
  ['ignoreErrors(() => options.onError?.(error))', true],
  ['ignoreErrors(() => (onError ?? console.error)(error))', true],
  ['class Log { #onError; report = () => ignoreErrors(() => this.#onError()) }', true],
  ['ignoreErrors(() => listener(rejection))', true],
  ["ignoreErrors(() => process.once('exit', report))", false],
  ['onLine(ignoreErrors(() => decode(bytes)))', false],
])('in the kit, %s needs notify: %s', async (code, needsNotify) => {
  expect(await isRejected('packages/hub/src/new.ts', code, 'notify')).toBe(needsNotify);
});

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
