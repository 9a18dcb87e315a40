import '@aepkit/testkit/home-guard';

import { describe, expect, it } from 'vitest';

import { approvalTimes } from '../../../src/live/ingest/setting-values.js';

const AGENTS = ['claude-code', 'codex'];

describe('the time that permission prompts may wait', () => {
  it.each([
    [[], { 'claude-code': 3_600_000, codex: 3_600_000 }],
    [['55'], { 'claude-code': 55_000, codex: 55_000 }],
    [['codex=30'], { 'claude-code': 3_600_000, codex: 30_000 }],
    [['codex=0'], { 'claude-code': 3_600_000 }],
    [['55', 'codex=0'], { 'claude-code': 55_000 }],
    [['codex=0', '3600'], { 'claude-code': 3_600_000, codex: 3_600_000 }],
    [['0'], {}],
  ])('the approval timeout %j means %j', (items, times) => {
    expect(Object.fromEntries(approvalTimes(items, AGENTS))).toEqual(times);
  });

  it.each([
    'x',
    '-1',
    '1.5',
    '3601',
    '99999',
    'codex',
    'codex=',
    '=5',
    'gemini-cli=5',
    '__proto__=5',
    'codex=5s',
    '',
  ])('the approval timeout %j is rejected', (item) => {
    expect(() => approvalTimes([item], AGENTS)).toThrow(
      expect.objectContaining({
        code: 'config-unreadable',
        message: expect.stringContaining('invalid hold') as string,
      }),
    );
  });
});
