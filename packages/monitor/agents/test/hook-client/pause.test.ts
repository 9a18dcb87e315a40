import '@aepkit/testkit/home-guard';

import { expect, it, onTestFinished, vi } from 'vitest';

import { findPauseMs } from '../../src/hook-client/hook-record.js';
import { loadAgent } from '../../src/index.js';

it.each([
  ['', 1_800_000],
  ['false', 1_800_000],
  ['0', 1_800_000],
  ['1', 0],
  ['true', 0],
])('an agent with CI=%s waits %d ms in a pause', async (value, ms) => {
  vi.stubEnv('CI', value);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await findPauseMs('codex')).toBe(ms);
});

it.each([
  [['exec', 'Fix it'], true],
  [['--search', '-a', 'never', '--model=gpt-5.5', 'e', 'Fix it'], true],
  [['review', '--uncommitted'], true],
  [[], false],
  [['exec the plan'], false],
  [['--cd', 'exec'], false],
  [['resume', 'exec'], false],
])('Codex with the arguments %j is a script: %s', async (args, isScript) => {
  expect((await loadAgent('codex')).hookSettings.isScript?.(args)).toBe(isScript);
});
