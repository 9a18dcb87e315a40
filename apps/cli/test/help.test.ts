import { globSync, readFileSync } from 'node:fs';

import { afterEach, describe, expect, it, vi } from 'vitest';

import { helpWords } from '../src/commands/help.js';
import { runProgram } from '../src/program.js';

afterEach(() => {
  vi.restoreAllMocks();
});

describe('help', () => {
  it.each([
    ['Your turn', 'waits for your next prompt'],
    ['subagents', 'another agent has started'],
    ['AEP_PORT', 'Set port in'],
    ['host-not-allowed', '`Host` header'],
    ['hooks install', 'Usage: aep hooks install'],
    ['words', 'capture-level'],
  ])('aep help explains %s', { timeout: 60_000 }, async (words, text) => {
    const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    expect(await runProgram(['node', 'aep', 'help', ...words.split(' ')])).toBe(0);
    expect(out.mock.calls.map(([written]) => String(written)).join('')).toContain(text);
  });

  it('aep help suggests similar words for one that it does not know', async () => {
    const out = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    expect(await runProgram(['node', 'aep', 'help', 'docter'])).toBe(2);
    expect(String(out.mock.calls)).toMatch(/Did you mean.* doctor/);
  });

  it('aep help explains the code of every error response', () => {
    const sources = globSync(`${import.meta.dirname}/../../../{apps,packages}/*/src/**/*.ts`).map(
      (file) => readFileSync(file, 'utf8'),
    );
    const codes = new Set(sources.join('').match(/(?<=new RouteError\(\w+, ')[a-z-]+/g));
    expect(codes.size).toBeGreaterThan(20);
    expect(
      [...codes].filter((code) => !helpWords().includes(code)),
      'add them to the errors in apps/collector/docs/api.md',
    ).toEqual([]);
  });

  it.each([
    'collector',
    'tail',
    'export',
    'import',
    'emit',
    'validate',
    'sessions',
    'demo',
    'inbox',
    'respond',
    'cancel',
    'pause',
    'resume',
    'roster',
    'hooks install',
    'hooks uninstall',
    'hooks status',
  ])('help of %s has an example', async (verb) => {
    const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    expect(await runProgram(['node', 'aep', ...verb.split(' '), '--help'])).toBe(0);
    expect(out.mock.calls.map(([text]) => String(text)).join('')).toMatch(/\nExamples?: +aep /);
  });

  it.each([['pause'], ['respond']])('help of %s lists the exit codes', async (verb) => {
    const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    await runProgram(['node', 'aep', verb, '--help']);
    expect(out.mock.calls.map(([text]) => String(text)).join('')).toContain(
      '3 rejected; 4 no answer in time',
    );
  });
});
