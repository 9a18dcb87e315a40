import { globSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';

import { describe, expect, it } from 'vitest';

import { app } from '../src/app.js';
import { aepIn } from './support.js';

const aep = aepIn(homedir());

/** Returns what a successful command prints. */
async function output(...args: string[]): Promise<string> {
  const { code, stdout } = await aep.call(args);
  expect(code).toBe(0);
  return stdout;
}

const listedCommands = (help: string): string[] => help.match(/(?<=^ {2})[a-z]+(?= {2})/gm) ?? [];

it('aep config list shows each setting with its default', async () => {
  expect(await output('config', 'list')).toMatch(/^ {2}port = 8787 +--port <n> +AEP_PORT$/m);
});

describe('help', () => {
  it('aep --help fits 80 columns, and lists all commands except those for agents and shells', async () => {
    const overview = await output('--help');
    expect(overview.split('\n').filter((line) => line.length > 80)).toEqual([]);
    expect(await output('help')).toBe(overview);

    const listed = (overview.match(/(?<=^ {2})\w+(?:, \w+)*/gm) ?? []).join(', ').split(', ');
    expect(listedCommands(await output('help', 'all'))).toEqual([
      ...listed,
      ...['hook', 'mcp', 'completion'],
    ]);
  });

  it('aep --help describes each protocol command on a line of its own', async () => {
    const section = (help: string) => /^Protocol\n((?: .*\n)+)/m.exec(help)![1]!;
    const described = section(await output('--help')).match(/(?<=^ {2})\w+(?= {2,}[A-Z])/gm);
    expect(described).toEqual(listedCommands(section(await output('help', 'all'))));
  });

  it.each(['relay', 'collector', 'monitor'])(
    'aep %s --help fits one screen, and points to the other protocols and the settings',
    async (name) => {
      const help = await output(name, '--help');
      const lines = help.trimEnd().split('\n');
      expect(lines.length).toBeLessThanOrEqual(24);
      expect(lines.filter((line) => line.length > 80)).toEqual([]);
      expect(help).toMatch(/--weida <address> [^]*--subscriptions {2}[^]*aep config list/);
    },
  );

  it.each(['agents', 'history', 'access', 'config'])(
    'aep --help lists the subcommands of %s',
    async (group) => {
      const suggestions = await output('completion', 'bash', '--word=', '--', 'aep', group);
      const names = suggestions.match(/^[\w-]+/gm)?.join(', ');
      expect(await output('--help')).toMatch(new RegExp(`^  ${group} +${names}$`, 'm'));
    },
  );

  it('aep help all lists, by heading, every command that completion knows', async () => {
    const all = await output('help', 'all');
    const suggestions = await output('completion', 'bash', '--word=', '--', 'aep');
    expect(listedCommands(all)).toEqual(suggestions.match(/^\w+/gm));
    expect(all).toMatch(/^Protocol\n {2}relay[^]*^Coding agents\n {2}status/m);
  });

  it.each([
    ['Your turn', 'waiting for your next prompt'],
    ['subagents', 'started by another agent'],
    ['AEP_PORT', '--port <n>'],
    ['host-not-allowed', '`Host` header'],
    ['agents connect', 'Usage: aep agents connect'],
    ['words', 'capture-level'],
  ])('aep help explains %s', async (words, text) => {
    expect(await output('help', ...words.split(' '))).toContain(text);
  });

  it('aep help suggests similar words for one that it does not know', async () => {
    const { code, stderr } = await aep.call(['help', 'docter']);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/Did you mean.* doctor/)]);
  });

  it('aep help explains the code of every error response', () => {
    const sources = globSync(
      `${import.meta.dirname}/../../../{apps,packages,packages/monitor}/*/src/**/*.ts`,
    ).map((file) => readFileSync(file, 'utf8'));
    const codes = new Set(sources.join('').match(/(?<=new RouteError\(\s*\w+,\s+')[a-z-]+/g));
    const explained = app.errorCodes().map(({ word }) => word);
    expect(codes.size).toBeGreaterThan(20);
    expect(
      [...codes].filter((code) => !explained.includes(code)),
      'list them in the TSDoc of an exported type whose name ends in Code',
    ).toEqual([]);
  });

  it.each([
    'collector',
    'monitor',
    'tail',
    'history export',
    'history import',
    'emit',
    'validate',
    'sessions',
    'inbox',
    'inbox allow',
    'inbox deny',
    'inbox answer',
    'stop',
    'pause',
    'resume',
    'roster',
    'agents connect',
    'agents disconnect',
    'agents list',
  ])('help of %s has an example', async (verb) => {
    expect(await output(...verb.split(' '), '--help')).toMatch(/\nExamples?: +aep /);
  });

  it.each(['pause', 'inbox answer'])('help of %s lists the exit codes', async (verb) => {
    expect(await output(...verb.split(' '), '--help')).toContain('3 rejected; 4 timed out');
  });
});

it.each([
  ['install', 'connect'],
  ['uninstall', 'disconnect'],
])('aep hooks %s suggests aep agents %s', async (word, command) => {
  expect(await aep.call(['hooks', word])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`Did you mean aep agents ${command}?`),
  });
});
